package ponos

import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.Job
import kotlinx.coroutines.async
import kotlinx.coroutines.runBlocking
import sun.misc.Signal
import kotlin.coroutines.cancellation.CancellationException
import kotlin.system.exitProcess

/** Shells report the end by a signal as this plus its number. */
private const val SIGNAL_STATUS = 128

/**
 * Runs the `main` of a service. SIGTERM or Ctrl-C cancels [block], and this returns when its `use` blocks have closed
 * their workers and rings. A second signal ends the process at once.
 */
public fun runUntilSignal(block: suspend CoroutineScope.() -> Unit) {
    val service = Job()
    // A shutdown hook would run beside the one that closes the log, and would hang if the block called exitProcess.
    val before = listOf("TERM", "INT").map(::Signal).associateWith { signal ->
        Signal.handle(signal) { if (service.isActive) service.cancel() else exitAtOnce(it) }
    }
    try {
        runBlocking { CoroutineScope(service + Dispatchers.Default).async(block = block).await() }
    } catch (cancelled: CancellationException) {
        if (service.isActive) throw cancelled
    } finally {
        before.forEach { (signal, handler) -> Signal.handle(signal, handler) }
    }
}

private fun exitAtOnce(signal: Signal) {
    PendingEnqueues.isHurried = true
    exitProcess(SIGNAL_STATUS + signal.number)
}
