// Loads the native library from the jar.

package ponos

import com.sun.jna.Platform
import kotlin.concurrent.thread

/** The target of the operations that have no object. A program begins with one of them, which loads the library. */
internal val library: Handle by lazy {
    try {
        ponos.ffi.start()
    } catch (error: LinkageError) {
        throw IllegalStateException(
            "the native library of Ponos cannot be loaded on ${Platform.RESOURCE_PREFIX}: it needs a jar that is " +
                "built for this platform, and a folder for temporary programs (-Djna.tmpdir=FOLDER)",
            error,
        )
    }
    thread(name = "ponos-wake", isDaemon = true) { LateAnswers.pull() }
    Handle(0u).also(Log::forwardCore)
}
