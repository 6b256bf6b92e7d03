// Loads the native library from the jar, and passes its log on.

package ponos

import com.sun.jna.Platform
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.launch
import java.lang.System.Logger.Level
import kotlin.concurrent.thread

internal val logger: System.Logger = System.getLogger("ponos")

private val levels: Map<String, Level> = mapOf(
    "trace" to Level.TRACE,
    "debug" to Level.DEBUG,
    "info" to Level.INFO,
    "warn" to Level.WARNING,
    "error" to Level.ERROR,
)

private val library: Lazy<Unit> = lazy {
    try {
        ponos.ffi.speakKotlin()
    } catch (error: LinkageError) {
        throw IllegalStateException(
            "the native library of Ponos cannot be loaded on ${Platform.RESOURCE_PREFIX}: it needs a jar that is " +
                "built for this platform, and a folder for temporary programs (-Djna.tmpdir=FOLDER)",
            error,
        )
    }
    thread(name = "ponos-wake", isDaemon = true) { ponos.ffi.wakeCallers() }
    forwardLog()
}

internal fun loadLibrary(): Unit = library.value

private fun forwardLog() {
    val lowest = levels.entries.find { logger.isLoggable(it.value) } ?: return
    val log = ponos.ffi.log(lowest.key)
    CoroutineScope(Dispatchers.IO).launch {
        while (true) {
            for (record in log.next()) runCatching { logger.log(levels.getValue(record.level), record.text) }
        }
    }
}
