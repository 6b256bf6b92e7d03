package ponos

import kotlinx.coroutines.Deferred
import kotlinx.coroutines.ExperimentalCoroutinesApi
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.withContext
import java.nio.ByteBuffer
import java.util.concurrent.atomic.AtomicLong
import kotlin.coroutines.cancellation.CancellationException

// The first byte of an answer, as bindings-core/src/pulled/mod.rs has it.
private const val ANSWER_VALUE: Byte = 0
private const val ANSWER_ERROR: Byte = 1
private const val ANSWER_LARGE: Byte = 2

/** Small, because each handler may have a thread. A larger call or answer gets a buffer of its own. */
private const val THREAD_BYTES = 16 * 1024

private val threadBuffer: ThreadLocal<NativeBuffer> = ThreadLocal.withInitial { NativeBuffer(THREAD_BYTES) }
private val lastNumber: AtomicLong = AtomicLong()

/** One call of the core, from packing its arguments to unpacking its answer. */
internal class NativeCall(private val on: Handle, val operation: String, private val arguments: Array<out Any?>) {
    private val number: Long = lastNumber.incrementAndGet()
    private var value: Any? = null
    private var error: Any? = null

    @Volatile private var late: Deferred<ByteArray>? = null

    @Volatile private var isRead: Boolean = false

    /** Null until the core has answered. Any thread may ask, also if the caller has not resumed. */
    @OptIn(ExperimentalCoroutinesApi::class)
    fun hasSucceeded(): Boolean? {
        if (isRead) return error == null
        val answer = late?.takeIf { it.isCompleted } ?: return null
        return answer.getCompletionExceptionOrNull() == null && answer.getCompleted().first() != ANSWER_ERROR
    }

    /** Begins the call. Returns whether it has its answer already. */
    fun submit(): Boolean {
        val packer = Packer()
        packer.add(operation)
        arguments.forEach(packer::add)
        val request = packer.finish()
        if (request.limit() <= THREAD_BYTES) return submit(request, threadBuffer.get())
        return NativeBuffer(request.limit()).use { submit(request, it) }
    }

    /** Begins the call, and waits for its answer. */
    suspend fun complete(handOver: HandOver?) {
        // This comes first, because the answer may arrive before submit returns.
        val answer = LateAnswers.expect(number, handOver)
        late = answer
        try {
            val isAnswered = handOver?.submit(this) ?: submit()
            if (!isAnswered) await(answer)
        } finally {
            LateAnswers.forget(number)
        }
    }

    /** Returns the unpacked answer, or throws its error. */
    fun result(): Any? = if (error == null) value else throw error.asException()

    /** Frees an object that the caller will never get. Left to the garbage collector, a worker would claim tasks. */
    fun discard() {
        (value as? Handle)?.free()
        // The core would wait for the end of a function that never runs.
        val isToRun = operation == "job.once" && (value as? List<*>)?.firstOrNull() == "run"
        if (isToRun) on.now("job.abandon_once", arguments.first())
        // Its coroutine may have been quicker in an earlier run. The job may be closed by now.
        if (late == null && operation in OPERATIONS_NAMING_CHECKPOINTS) {
            runCatching { on.now("job.skip_call", arguments.first()) }
        }
    }

    private fun submit(request: ByteBuffer, buffer: NativeBuffer): Boolean = keeping(this) {
        buffer.bytes.clear().put(request)
        val length = request.limit().toUInt()
        val isAnswered = ponos.ffi.submit(number.toULong(), on.number, buffer.address, buffer.size, length)
        if (isAnswered) read(buffer.bytes.clear())
        isAnswered
    }

    private suspend fun await(answer: Deferred<ByteArray>) {
        try {
            read(answer.await().littleEndian())
        } catch (cancelled: CancellationException) {
            ponos.ffi.cancel(number.toULong())
            // The answer comes at once now. It has to be read, because the core may hold memory or an object for it.
            withContext(NonCancellable) { read(answer.await().littleEndian()) }
            throw cancelled
        }
    }

    private fun read(answer: ByteBuffer) {
        when (val form = answer.get()) {
            ANSWER_VALUE -> value = answer.unpack()
            ANSWER_ERROR -> error = answer.unpack()
            ANSWER_LARGE -> readLarge(Math.toIntExact(answer.getLong()))
            else -> throw PonosException.Internal("an answer has the unknown form $form")
        }
        isRead = true
    }

    private fun readLarge(length: Int): Unit = NativeBuffer(length).use { buffer ->
        ponos.ffi.takeLarge(number.toULong(), buffer.address, buffer.size)
        read(buffer.bytes)
    }
}
