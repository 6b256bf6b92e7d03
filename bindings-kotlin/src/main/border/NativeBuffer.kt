package ponos

import com.sun.jna.Memory
import com.sun.jna.Pointer
import java.nio.ByteBuffer
import java.nio.ByteOrder

/** Memory outside the heap, which is lent to the core. If it is not closed, the garbage collector frees it. */
internal class NativeBuffer(capacity: Int) : AutoCloseable {
    private val memory: Memory = Memory(capacity.toLong()).apply { clear() }

    val address: ULong = Pointer.nativeValue(memory).toULong()
    val size: UInt = capacity.toUInt()

    /** A view of a plain pointer, because JNA enters each view of a [Memory] into a global table. */
    val bytes: ByteBuffer = Pointer(address.toLong()).getByteBuffer(0, memory.size()).order(ByteOrder.LITTLE_ENDIAN)

    override fun close(): Unit = memory.close()
}
