import ponos.Codec
import ponos.Ponos

suspend fun main() = Ponos.open("memory://").use { client ->
    val pool = client.pool("billing", Codec.text)
    pool.limitTenant("acme", running = 2) // at most two at once, over all workers
    pool.limitKind("invoice", rate = 10) // at most ten starts a second
    pool.work { on("invoice") { job -> "invoice ${job.payload} of ${job.tenant}" } }.use {
        val task = pool.enqueue("invoice", "7", tenant = "acme", key = "account-1", priority = 5)
        println(task.result())
    }
}
