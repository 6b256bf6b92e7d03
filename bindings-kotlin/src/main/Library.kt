// Loads the native library from the jar.

package ponos

import com.sun.jna.Platform
import java.io.File
import kotlin.concurrent.thread

/** The target of the operations that have no object. A program begins with one of them, which loads the library. */
internal val library: Handle by lazy {
    // JNA has one folder for glibc and musl. It also takes the path of a resource in place of a library's name.
    val folder = Platform.RESOURCE_PREFIX + if (runsOnMusl()) "-musl" else ""
    if (folder != Platform.RESOURCE_PREFIX) {
        System.getProperties().putIfAbsent("uniffi.component.ponos.libraryOverride", "/$folder/libponos_uniffi.so")
    }
    try {
        ponos.ffi.start()
    } catch (error: LinkageError) {
        throw IllegalStateException(
            "the native library of Ponos cannot be loaded on $folder: it needs a jar that is " +
                "built for this platform, and a folder for temporary programs (-Djna.tmpdir=FOLDER)",
            error,
        )
    }
    thread(name = "ponos-wake", isDaemon = true) { LateAnswers.pull() }
    Handle(0u).also(Log::forwardCore)
}

/** Looks at this process, because a machine can have both C libraries. */
private fun runsOnMusl(): Boolean {
    val mappedFiles = File("/proc/self/maps")
    return mappedFiles.canRead() && "ld-musl-" in mappedFiles.readText()
}
