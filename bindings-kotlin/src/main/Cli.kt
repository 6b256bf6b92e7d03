package ponos

import kotlin.system.exitProcess

/** The operator's command: `java -cp CLASSPATH ponos.Cli --help`. */
internal object Cli {
    @JvmStatic
    fun main(words: Array<String>) {
        exitProcess(now { ponos.ffi.command(ponos.ffi.CommandArguments(words.toList(), hasWorker = false)) }.toInt())
    }
}
