import ponos.Codec
import ponos.KindOptions
import ponos.Ponos
import ponos.PonosJob
import ponos.once
import ponos.wait
import kotlin.time.Duration.Companion.days
import kotlin.time.Duration.Companion.milliseconds

suspend fun order(job: PonosJob<String>): String {
    // Later runs get the stored result.
    val receipt = job.once("charge") {
        println("charged for ${job.payload}")
        "receipt 1"
    }
    job.sleep("cool-off", 100.milliseconds) // it could be a month
    val approver = job.wait<String>("approval", 3.days) ?: return "nobody has approved"
    return "shipped: $receipt, approved by $approver"
}

suspend fun main() = Ponos.open("memory://").use { client ->
    val pool = client.pool("orders", Codec.json<String>())
    pool.work(defaults = mapOf("order" to KindOptions(workflow = true))) { on("order") { job -> order(job) } }.use {
        val task = pool.enqueue("order", "a pen", taskId = "order-7")
        pool.task(task.id).signal("approval", "ann") // from any process
        println(task.result())
    }
}
