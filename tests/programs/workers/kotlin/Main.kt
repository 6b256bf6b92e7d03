// The worker in Kotlin: `MainKt ROLE ARGUMENT...`. ponos_testing/workers.py lists the roles.

package worker

suspend fun main(arguments: Array<String>): Unit = when (val role = arguments[0]) {
    "durable" -> runDurable(arguments[1])
    "handlers" -> runHandlers()
    else -> error("there is no such role: role=$role")
}
