package shop

import kotlinx.coroutines.runBlocking
import org.springframework.beans.factory.annotation.Value
import org.springframework.boot.autoconfigure.SpringBootApplication
import org.springframework.boot.runApplication
import org.springframework.stereotype.Component
import org.springframework.web.bind.annotation.PathVariable
import org.springframework.web.bind.annotation.PostMapping
import org.springframework.web.bind.annotation.RestController
import org.springframework.web.client.RestClient

@RestController
class MailController(private val mails: Mails) {
    @PostMapping("/mails/{to}")
    fun post(@PathVariable to: String): String = runBlocking { mails.pool.enqueue(send, to).id }
}

@Component
class Mailer(@Value("\${mail.url}") url: String) {
    private val http = RestClient.create(url)

    /** Throws if the mail service refuses the mail. The task is then retried. */
    fun deliver(to: String): Int = http.post().body(to).retrieve().toBodilessEntity().statusCode.value()
}

@SpringBootApplication(proxyBeanMethods = false)
class Application

fun main(args: Array<String>) {
    runApplication<Application>(*args)
}
