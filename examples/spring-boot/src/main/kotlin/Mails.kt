package shop

import jakarta.annotation.PreDestroy
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.runInterruptible
import kotlinx.serialization.json.JsonElement
import org.springframework.beans.factory.annotation.Value
import org.springframework.context.SmartLifecycle
import org.springframework.stereotype.Component
import ponos.Codec
import ponos.Ponos
import ponos.TaskKind
import ponos.Worker
import ponos.on
import kotlin.time.Duration.Companion.seconds

val send = TaskKind.json<String, Int>("send")

@Component
class Mails(@Value("\${ponos.url}") url: String) {
    private val client = runBlocking { Ponos.open(url) }
    val pool = runBlocking { client.pool("mails", Codec.json<JsonElement>()) }

    // Spring calls this after the worker and the web server have stopped.
    @PreDestroy
    fun close() = runBlocking { client.close() }
}

// Spring starts it when all beans are ready, and stops it before it destroys any.
@Component
class MailWorker(private val mails: Mails, private val mailer: Mailer) : SmartLifecycle {
    @Volatile
    private var worker: Worker? = null

    override fun start() = runBlocking {
        worker = mails.pool.work(concurrency = 8, grace = 25.seconds) {
            on(send) { job -> runInterruptible { mailer.deliver(job.payload) } }
        }
    }

    override fun stop() = runBlocking {
        worker?.close() // running tasks finish
        worker = null
    }

    override fun isRunning() = worker != null
}
