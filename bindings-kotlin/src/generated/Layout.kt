// @generated from bindings-core/src/layout.rs by `make generate`: the numbers of the packed encoding.

package ponos

import java.nio.ByteBuffer

/** The tag before each value, and the size of a ticket. */
internal object Layout {
    const val BYTES: Byte = 6
    const val COUNT: Byte = 12
    const val FALSE: Byte = 1
    const val FLOAT: Byte = 4
    const val LARGE: Byte = 14
    const val LIST: Byte = 9
    const val MANY: Byte = 7
    const val NIL: Byte = 0
    const val OBJECT: Byte = 10
    const val OTHER: Byte = 15
    const val RECORD: Byte = 11
    const val TEXT: Byte = 5
    const val TIME: Byte = 13
    const val TRUE: Byte = 2
    const val UNSIGNED: Byte = 7
    const val VALUE: Byte = 8
    const val WHOLE: Byte = 3

    const val TICKET: Int = 32

    /** As a `max`, it lets the core choose how many items are fetched ahead of the program. */
    const val READ_AHEAD: Int = 2147483646
}

/** The operations that give a pool work. */
internal val OPERATIONS_ADDING_WORK: Set<String> = setOf(
    "pool.enqueue",
    "pool.enqueue_many",
    "pool.enqueue_batch",
    "pool.enqueue_batch_with",
    "pool.dispatch",
    "pool.notify",
    "pool.enqueue_and_notify",
    "task.notify",
    "task.notify_once",
    "task.run_again",
)

/** The operations of a job whose first argument names a checkpoint. */
internal val OPERATIONS_NAMING_CHECKPOINTS: Set<String> = setOf(
    "job.sleep",
    "job.wait",
    "job.first",
    "job.call",
    "job.start",
    "job.join",
    "job.join_called",
    "job.once_with",
    "job.once",
)

internal class EventHead(bytes: ByteBuffer) {
    val kind: Int = bytes.get().toUByte().toInt()
    val detail: Int = bytes.get().toUByte().toInt()
    val oldShape: Int = bytes.get().toUByte().toInt()
    val hasOld: Int = bytes.get().toUByte().toInt()
    val coalesced: Int = bytes.getInt()
    val revision: Long = bytes.getLong()
    val deadline: Long = bytes.getLong()
    val key: Int = bytes.getInt()
    val value: Int = bytes.getInt()
    val old: Int = bytes.getInt()
    val free: Int = bytes.getInt()
}

internal class ItemHead(bytes: ByteBuffer) {
    val kind: Int = bytes.get().toUByte().toInt()
    val flags: Int = bytes.get().toUByte().toInt()
    val headers: Int = bytes.getShort().toUShort().toInt()
    val count: Int = bytes.getInt()
    val generation: Long = bytes.getLong()
    val seq: Long = bytes.getLong()
    val at: Long = bytes.getLong()
    val topic: Int = bytes.getInt()
    val key: Int = bytes.getInt()
    val fields: Int = bytes.getInt()
    val payload: Int = bytes.getInt()
}
