import ponos.Codec
import ponos.Ponos

suspend fun main() = Ponos.open("memory://").use { client ->
    val pool = client.pool("reports", Codec.text)
    // The name of the schedule, the kind of its tasks, and their payload.
    pool.schedule("nightly", "report", "sales", cron = "30 3 * * *", zone = "Europe/Berlin")
    pool.work { on("report") { job -> "report of ${job.payload}" } }.use {
        val task = pool.trigger("nightly") // one extra run, now
        println(task.result())
    }
}
