import ponos.Codec
import ponos.Ponos
import ponos.PonosJob
import kotlin.time.Duration.Companion.days

suspend fun trial(job: PonosJob<String>): String {
    job.sleep("trial", 30.days)
    return "the trial of ${job.payload} has ended"
}

suspend fun main() = Ponos.open("memory://?clock=test").use { client ->
    val pool = client.pool("trials", Codec.text)
    pool.work { on("trial") { job -> trial(job) } }.use {
        val task = pool.enqueue("trial", "ann")
        client.advance(30.5.days) // returns at once
        println(task.result())
    }
}
