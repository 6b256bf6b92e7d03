// Users' text in the log: it cannot pose as another line or drive a terminal.

package ponos

/** Control characters, separators of lines, and changes of the direction of writing. */
private val unsafe: Regex = Regex("[\\p{Cc}\\u2028-\\u202e\\u2066-\\u2069]")

internal fun escaped(text: String): String =
    unsafe.replace(text) { if (it.value == "\n") "\\n" else "\\u%04x".format(it.value[0].code) }

/** Loggers print the messages of an exception as they are. So they get a copy, if one of those has to be escaped. */
internal fun loggable(error: Throwable): Throwable = loggable(error, emptyList())

private fun loggable(error: Throwable, outer: List<Throwable>): Throwable {
    // Causes can form a circle.
    if (error in outer) return Throwable("a circular reference to ${error.javaClass.name}")
    val cause = error.cause?.let { loggable(it, outer + error) }
    val suppressed = error.suppressed.map { loggable(it, outer + error) }
    val isSafe = !unsafe.containsMatchIn("$error ${error.message}")
    if (isSafe && cause === error.cause && suppressed == error.suppressed.asList()) return error
    val copy = Throwable(escaped("$error"), cause)
    copy.stackTrace = error.stackTrace
    suppressed.forEach(copy::addSuppressed)
    return copy
}
