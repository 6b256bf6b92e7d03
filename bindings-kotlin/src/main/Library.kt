// Loads the native library from the jar.

package ponos

import com.sun.jna.Platform
import kotlin.concurrent.thread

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
    Log.forwardCore()
}

internal fun loadLibrary(): Unit = library.value
