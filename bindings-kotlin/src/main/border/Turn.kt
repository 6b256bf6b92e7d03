// The messages between the core and a loop of handlers.

package ponos

/** The end of a handler: its result, or the text of its failure. */
internal class CallEnd(val call: Long, val result: ByteArray?, val failure: String?) {
    fun lower(): List<Any?> = listOf(call, result, failure)
}

/** A notice to a handler. Without a reason, the handler may finish. */
internal class Stop(val call: Long, val reason: String?, val suspension: PonosException.Suspended?)

/** The calls that begin, numbered from [first], and the notices to running ones. */
internal class Turn<G>(val first: Long, val begun: List<G>, val stops: List<Stop>)

/** Reports [ends] and fetches the next turn; null at the end. [cast] gives the tasks or events their type. */
internal fun <G> Handle.turn(operation: String, ends: List<CallEnd>, cast: (Any?) -> List<G>): Turn<G>? {
    val answer = now(operation, BATCH, ends.map(CallEnd::lower)) ?: return null
    val (first, _, begun, stops) = answer.asFields()
    return Turn(first.asUnsigned(), cast(begun), stops.asListOf { it.asStop() })
}

private fun Any?.asStop(): Stop {
    val (call, _, error) = asFields()
    // It has the parts of an error, and not the whole text that the error of a call has.
    val reason = error?.asFields()?.let { (kind, message) -> exceptionOf(kind.asText(), message.asText(), false, null) }
    return Stop(call.asUnsigned(), reason?.message, reason as? PonosException.Suspended)
}
