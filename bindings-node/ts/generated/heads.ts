// @generated from bindings-core/src/layout.rs by `make generate`: the heads of events and items.

import type { Packed } from "../packed.js";
import { TICKET } from "./format.js";

/** An `EventHead`, and where the parts begin that it tells the lengths of. */
export class EventHead {
  declare readonly key: number;
  declare readonly value: number;
  declare readonly old: number;
  declare readonly end: number;

  constructor(
    readonly of: Packed,
    readonly from: number,
  ) {
    this.key = from + 40;
    this.value = this.key + of.view.getUint32(from + 24, true);
    this.old = this.value + of.view.getUint32(from + 28, true);
    this.end = this.old + of.view.getUint32(from + 32, true);
  }

  get kind(): number {
    return this.of.bytes[this.from + 0] as number;
  }

  get detail(): number {
    return this.of.bytes[this.from + 1] as number;
  }

  get oldShape(): number {
    return this.of.bytes[this.from + 2] as number;
  }

  get hasOld(): number {
    return this.of.bytes[this.from + 3] as number;
  }

  get coalesced(): number {
    return this.of.view.getUint32(this.from + 4, true);
  }

  get revision(): bigint {
    return this.of.view.getBigUint64(this.from + 8, true);
  }

  get deadline(): number {
    return this.of.exact(this.from + 16);
  }
}

/** An `ItemHead`, and where the parts begin that it tells the lengths of. */
export class ItemHead {
  declare readonly topic: number;
  declare readonly key: number;
  declare readonly fields: number;
  declare readonly payload: number;
  declare readonly end: number;

  constructor(
    readonly of: Packed,
    readonly from: number,
  ) {
    this.topic = from + 48 + TICKET;
    this.key = this.topic + of.view.getUint32(from + 32, true);
    this.fields = this.key + of.view.getUint32(from + 36, true);
    this.payload = this.fields + of.view.getUint32(from + 40, true);
    this.end = this.payload + of.view.getUint32(from + 44, true);
  }

  get kind(): number {
    return this.of.bytes[this.from + 0] as number;
  }

  get flags(): number {
    return this.of.bytes[this.from + 1] as number;
  }

  get headers(): number {
    return this.of.view.getUint16(this.from + 2, true);
  }

  get count(): number {
    return this.of.view.getUint32(this.from + 4, true);
  }

  get generation(): number {
    return this.of.exact(this.from + 8);
  }

  get seq(): number {
    return this.of.exact(this.from + 16);
  }

  get at(): number {
    return this.of.exact(this.from + 24);
  }
}
