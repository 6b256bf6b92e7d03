package ponos

import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.Deferred
import java.lang.System.Logger.Level
import java.util.concurrent.ConcurrentHashMap

private const val BATCH_BYTES = 256 * 1024

/** Brings the answers of calls that had to wait to their callers, who unpack them. */
internal object LateAnswers {
    private val expected: MutableMap<Long, CompletableDeferred<ByteArray>> = ConcurrentHashMap()

    fun expect(call: Long): Deferred<ByteArray> = CompletableDeferred<ByteArray>().also { expected[call] = it }

    fun forget(call: Long) {
        expected.remove(call)
    }

    /** Never returns: it needs a daemon thread of its own. */
    fun pull(): Unit = NativeBuffer(BATCH_BYTES).use { buffer ->
        while (true) {
            val length = ponos.ffi.nextAnswers(buffer.address, buffer.size)
            val batch = buffer.bytes.clear().limit(length.toInt())
            while (batch.hasRemaining()) deliver(batch.getLong(), batch.readSized())
        }
    }

    private fun deliver(call: Long, answer: ByteArray) {
        try {
            expected[call]?.complete(answer)
        } catch (error: Throwable) {
            // One dispatcher that throws must not end the thread that all callers depend on.
            Log.write(Level.ERROR, error) { "a caller cannot be resumed" }
        }
    }
}
