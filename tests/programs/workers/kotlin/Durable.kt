// The role `durable`, for the tables of tests/system/durable_functions.
// `test_steps.py` and `test_shapes.py` describe its tasks.

package worker

import kotlinx.serialization.SerialName
import kotlinx.serialization.Serializable
import kotlinx.serialization.json.JsonElement
import ponos.Codec
import ponos.Ponos
import ponos.PonosException
import ponos.PonosJob
import ponos.TaskKind
import ponos.on
import ponos.once
import java.io.IOException

@Serializable
data class StepCase(
    val name: String,
    val retries: Int?,
    val failures: Int,
    val error: String,
    @SerialName("is_fenced") val isFenced: Boolean,
    val result: String?,
)

suspend fun step(job: PonosJob<StepCase>): List<String> {
    val case = job.payload
    var calls = 0
    val outcome = try {
        val (value, _) = job.once(case.name, case.retries) {
            calls += 1
            val error = if (case.isFenced) PonosException.Fenced(case.error) else IOException(case.error)
            if (calls <= case.failures) throw error
            // JSON has no NaN.
            case.result.orEmpty() to if (case.result == null) Double.NaN else 0.0
        }
        listOf("value", value)
    } catch (error: IOException) {
        listOf("own error", error.message.orEmpty())
    } catch (error: PonosException) {
        listOf(error.javaClass.simpleName.lowercase(), error.message.orEmpty())
    }
    return listOf(calls.toString()) + outcome
}

suspend fun runDurable(url: String): Unit = Ponos.open(url).use { client ->
    val worker = client.pool("tables", Codec.json<JsonElement>()).work(concurrency = 4) {
        on(TaskKind.json<StepCase, List<String>>("step")) { job -> step(job) }
        on(TaskKind.json<String, String>("caught")) { job -> caught(job) }
        on(TaskKind.json<String, String>("order")) { job -> order(job) }
        on(TaskKind.json<String, String>("race")) { job -> race(job) }
        on(TaskKind.json<String, String>("enqueue")) { job -> enqueue(job) }
        on(TaskKind.json<String, String>("beside")) { job -> beside(job) }
        on(TaskKind.json<String, String>("stopped")) { job -> stopped(job) }
    }
    println("ready")
    worker.ended()
}
