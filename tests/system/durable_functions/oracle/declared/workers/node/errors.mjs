// Errors in the shapes that libraries give theirs. A handler reads the code of each from its fields.

export class LibraryError extends Error {}

class CardError extends LibraryError {
  constructor(raw) {
    super(raw.message);
    this.type = "CardError";
    this.raw = raw;
  }
}

class HttpError extends LibraryError {
  constructor(response) {
    super(`Request failed with status code ${response.status}`);
    this.name = "HttpError";
    this.config = { url: "https://shop.example/pay", headers: { Authorization: "Bearer secret" } };
    this.response = { ...response, config: this.config, request: { error: this } };
  }
}

class RpcError extends LibraryError {
  constructor(code) {
    super("the call has failed");
    Object.assign(this, { code, authorizationId: "a1" });
  }
}

class NetworkError extends LibraryError {}

export function errorOf(family, code) {
  switch (family) {
    case "card": {
      const next_action = { redirect_to_url: { url: "https://bank.example/confirm" } };
      const payment_intent = { last_payment_error: { decline_code: code }, next_action };
      return new CardError({ message: "the card was declined", payment_intent });
    }
    case "http":
      return new HttpError({ status: 402, headers: { "retry-after": "7" }, data: { errors: [{ code }] } });
    case "rpc":
      return new RpcError(code === "soft" ? 6 : 10);
    default: {
      const cause = Object.assign(new Error("read"), { code: code === "soft" ? "ECONNRESET" : "ETIMEDOUT" });
      return new NetworkError("fetch failed", { cause });
    }
  }
}

export function describe(error) {
  if (error instanceof CardError) {
    const intent = error.raw.payment_intent;
    return `card ${intent.next_action.redirect_to_url && intent.last_payment_error.decline_code}`;
  }
  if (error instanceof HttpError) {
    const { status, headers, data } = error.response;
    return `http ${status === 402 && headers["retry-after"] === "7" && data.errors[0].code}`;
  }
  if (error instanceof RpcError)
    return `rpc ${error.authorizationId && (error.code === 6 ? "soft" : "hard")}`;
  return `network ${error.cause.code === "ECONNRESET" ? "soft" : "hard"}`;
}
