package ponos

import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.launch
import java.lang.System.Logger.Level

/** The platform logger "ponos", which every logging library can take over. */
internal object Log {
    private val logger: System.Logger = System.getLogger("ponos")

    private val levels: Map<String, Level> = mapOf(
        "trace" to Level.TRACE,
        "debug" to Level.DEBUG,
        "info" to Level.INFO,
        "warn" to Level.WARNING,
        "error" to Level.ERROR,
    )

    /** A logger that throws must not change how a task ends. */
    fun write(level: Level, error: Throwable?, text: () -> String) {
        runCatching { logger.log(level, { escaped(text()) }, error?.let(::loggable)) }
    }

    /** Passes on the records of the core, from the level that the logger has now. */
    fun forwardCore(library: Handle) {
        val lowest = levels.entries.find { logger.isLoggable(it.value) } ?: return
        val core = library.now("log", lowest.key).asHandle()
        CoroutineScope(Dispatchers.IO).launch {
            while (true) {
                val records = core.call("log.next").asListOf { it.asFields() }
                for ((level, _, text) in records) write(levels.getValue(level.asText()), null) { text.asText() }
            }
        }
    }
}
