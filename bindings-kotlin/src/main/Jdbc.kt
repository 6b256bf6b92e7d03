// Statements in a JDBC transaction of the program. These calls block, as JDBC does: frameworks bind a transaction to its thread.

package ponos

import java.sql.Connection
import kotlin.reflect.typeOf

/**
 * Runs a statement in the transaction of this connection, and returns the id of its task. Nothing happens until that
 * commits. The statement is that of [Pool.enqueueStatement], [Stream.publishStatement] or [Task.signalStatement].
 *
 * Errors: the `SQLException` of the driver.
 *
 * Cost: one round trip on this connection, for which the thread blocks.
 */
public fun Connection.submit(statement: Statement): String {
    prepareStatement(statement.sql.replace("$1", "?")).use { prepared ->
        prepared.setString(1, statement.parameter)
        prepared.execute()
    }
    return statement.taskId
}

/** As [Task.signalStatement], for a value of the type [S] in a pool with a JSON codec. */
public inline fun <reified S : Any> Task<*>.signalStatement(name: String, value: S): Statement =
    withCodec(codec.jsonOf<S>(typeOf<S>())).signalStatement(name, value)
