// Code generated from bindings-core/src/layout.rs by make generate; DO NOT EDIT.

//go:build cgo

package ponos

import (
	"encoding/binary"
)

// What the byte in front of a value says that it is.
const (
	isBytes    = 6
	isCount    = 12
	isFalse    = 1
	isFloat    = 4
	isLarge    = 14
	isList     = 9
	isMany     = 7
	isNil      = 0
	isObject   = 10
	isOther    = 15
	isRecord   = 11
	isText     = 5
	isTime     = 13
	isTrue     = 2
	isUnsigned = 7
	isValue    = 8
	isWhole    = 3
)

// How many decoded values are kept of a map at most: one more, and all are forgotten.
const mostDecoded = 65536

// The operations of a job whose first argument names a checkpoint.
var operationsNamingCheckpoints = []string{
	"job.sleep",
	"job.wait",
	"job.first",
	"job.call",
	"job.start",
	"job.join",
	"job.join_called",
	"job.once_with",
	"job.once",
}

type eventHead struct {
	kind      byte
	detail    byte
	oldShape  byte
	hasOld    byte
	coalesced int
	revision  uint64
	deadline  uint64
	key       int
	value     int
	old       int
	free      int
}

func (a *answer) eventHead() (h eventHead) {
	b := a.take(40)
	h.kind = b[0]
	h.detail = b[1]
	h.oldShape = b[2]
	h.hasOld = b[3]
	h.coalesced = int(binary.LittleEndian.Uint32(b[4:]))
	h.revision = binary.LittleEndian.Uint64(b[8:])
	h.deadline = binary.LittleEndian.Uint64(b[16:])
	h.key = int(binary.LittleEndian.Uint32(b[24:]))
	h.value = int(binary.LittleEndian.Uint32(b[28:]))
	h.old = int(binary.LittleEndian.Uint32(b[32:]))
	h.free = int(binary.LittleEndian.Uint32(b[36:]))
	return h
}

type itemHead struct {
	kind       byte
	flags      byte
	headers    int
	count      int
	generation uint64
	seq        uint64
	at         uint64
	topic      int
	key        int
	fields     int
	payload    int
}

func (a *answer) itemHead() (h itemHead) {
	b := a.take(48)
	h.kind = b[0]
	h.flags = b[1]
	h.headers = int(binary.LittleEndian.Uint16(b[2:]))
	h.count = int(binary.LittleEndian.Uint32(b[4:]))
	h.generation = binary.LittleEndian.Uint64(b[8:])
	h.seq = binary.LittleEndian.Uint64(b[16:])
	h.at = binary.LittleEndian.Uint64(b[24:])
	h.topic = int(binary.LittleEndian.Uint32(b[32:]))
	h.key = int(binary.LittleEndian.Uint32(b[36:]))
	h.fields = int(binary.LittleEndian.Uint32(b[40:]))
	h.payload = int(binary.LittleEndian.Uint32(b[44:]))
	return h
}
