package ponos

import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.Deferred
import kotlinx.coroutines.completeWith
import java.lang.System.Logger.Level
import java.nio.ByteBuffer
import java.util.concurrent.ConcurrentHashMap

private const val BATCH_BYTES = 256 * 1024

/** Brings the answers of calls that had to wait to their callers, who unpack them. */
internal object LateAnswers {
    private class Caller(val answer: CompletableDeferred<ByteArray>, val handOver: HandOver?)

    private val expected: MutableMap<Long, Caller> = ConcurrentHashMap()

    fun expect(call: Long, handOver: HandOver?): Deferred<ByteArray> =
        CompletableDeferred<ByteArray>().also { expected[call] = Caller(it, handOver) }

    fun forget(call: Long) {
        expected.remove(call)
    }

    /** Never returns: it needs a daemon thread of its own. */
    fun pull(): Unit = NativeBuffer(BATCH_BYTES).use { buffer ->
        while (true) {
            val length = ponos.ffi.nextAnswers(buffer.address, buffer.size)
            val batch = buffer.bytes.clear().limit(length.toInt())
            while (batch.hasRemaining()) deliverNext(batch)
        }
    }

    /** All callers depend on this thread, so neither a full heap nor a dispatcher that throws may end it. */
    private fun deliverNext(batch: ByteBuffer) {
        val call = batch.getLong()
        val length = batch.getInt()
        val end = batch.position() + length
        try {
            val answer = runCatching { batch.readBytes(length) }
            val caller = expected[call]
            // The threads of the callers wake up in any order.
            runCatching { caller?.handOver?.enter() }
            caller?.answer?.completeWith(answer)
        } catch (error: Throwable) {
            Log.write(Level.ERROR, error) { "a caller cannot be resumed" }
        }
        batch.position(end)
    }
}
