package ponos.ffi

import com.sun.jna.Memory
import com.sun.jna.Structure

private const val CAPACITY = 0L
private const val LENGTH = 8L
private const val DATA = 16L
private const val SIZE = 24L

private val scratch: ThreadLocal<Memory> = ThreadLocal.withInitial { Memory(SIZE) }

/**
 * The superclass that tools/kotlin.sh gives to uniffi's [RustBuffer].
 *
 * A plain [Structure] allocates native memory that the garbage collector has to track, which makes its pauses long.
 * JNA needs that memory only while it passes the structure. No call has two buffers, and a buffer is passed on the
 * thread that made it, so all buffers of a thread can share one block.
 */
public abstract class BufferStructure : Structure(scratch.get()) {
    override fun write() {
        this as RustBuffer
        pointer.setLong(CAPACITY, capacity)
        pointer.setLong(LENGTH, len)
        pointer.setPointer(DATA, data)
    }

    override fun read() {
        this as RustBuffer
        capacity = pointer.getLong(CAPACITY)
        len = pointer.getLong(LENGTH)
        data = pointer.getPointer(DATA)
    }
}
