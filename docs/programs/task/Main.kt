import ponos.Codec
import ponos.Ponos
import ponos.PonosJob
import kotlin.time.Duration.Companion.milliseconds

fun send(job: PonosJob<String>): String {
    if (job.attempt == 1) error("the mail server is busy") // the task is retried
    return "sent to ${job.payload}, attempt ${job.attempt}"
}

suspend fun main() = Ponos.open("memory://").use { client ->
    val pool = client.pool("mails", Codec.json<String>())
    pool.work(concurrency = 8) { on("send") { job -> send(job) } }.use {
        val task = pool.enqueue("send", "ann", retries = 3, retryAfter = 100.milliseconds)
        println(task.result())
    }
}
