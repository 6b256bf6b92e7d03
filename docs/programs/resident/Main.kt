import ponos.Codec
import ponos.Ponos
import ponos.PonosJob
import ponos.messages
import kotlin.time.Duration.Companion.seconds

suspend fun counter(job: PonosJob<Int>): Int {
    var total = job.kept ?: 0 // the state of an earlier run, on any worker
    // The flow ends when the resident is stopped, or moves.
    job.messages().collect { amount ->
        total += amount
        job.keep(total)
        if (job.asks) job.answer(total)
    }
    return total
}

suspend fun main() = Ponos.open("memory://").use { client ->
    val pool = client.pool("counters", Codec.json<Int>())
    pool.work { on("counter") { job -> counter(job) } }.use {
        pool.dispatch("counter", "apples", 0)
        pool.notify("apples", 2)
        println(pool.ask("apples", 3, 20.seconds))
        pool.stop("apples")
    }
}
