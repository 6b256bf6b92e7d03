package ponos

import kotlinx.coroutines.Job
import java.lang.ref.Cleaner
import java.lang.ref.Reference

private val cleaner: Cleaner = Cleaner.create()

/** Outside the class, so that the action cannot refer to the handle and keep it alive. */
private fun freeing(number: ULong): Runnable = Runnable { ponos.ffi.free(number) }

/** An object of the core. The garbage collector frees it, unless [free] comes first. */
internal class Handle(val number: ULong) {
    private val cleanable: Cleaner.Cleanable = cleaner.register(this, freeing(number))

    @Volatile private var isLeftToCollector: Boolean = false

    @Volatile var isFreed: Boolean = false
        private set

    /** Of a job: the coroutine of its handler. */
    @Volatile var handler: Job? = null

    /** Of a job: its open waits, and the errors and the order of its calls. */
    val branches: HandlerBranches by lazy { HandlerBranches(this) }
    val errors: CallErrors by lazy { CallErrors(this) }
    val handOvers: HandOverQueue by lazy { HandOverQueue() }

    val name: String by lazy { keeping(this) { ponos.ffi.name(number) } }

    /** Makes [free] do nothing, for an object that a program may use for as long as it likes. */
    fun leftToCollector(): Handle = apply { isLeftToCollector = true }

    /** Later calls fail with [PonosException.Closed]. */
    fun free() {
        if (isLeftToCollector) return
        isFreed = true
        cleanable.clean()
    }
}

/** The core gets only numbers, so without this the handles of [owner] could be collected while [block] uses them. */
internal inline fun <R> keeping(owner: Any, block: () -> R): R = try {
    block()
} finally {
    Reference.reachabilityFence(owner)
}
