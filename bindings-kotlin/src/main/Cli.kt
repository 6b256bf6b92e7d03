package ponos

import kotlin.system.exitProcess

/** The operator's command: `java -cp CLASSPATH ponos.Cli --help`. */
internal object Cli {
    @JvmStatic
    fun main(words: Array<String>) {
        val hasWorker = false
        exitProcess(library.now("command", words.toList(), hasWorker).asCount())
    }
}
