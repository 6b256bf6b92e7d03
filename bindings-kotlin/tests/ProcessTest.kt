package tests

import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import ponos.*
import kotlin.test.*

class ProcessTest {
    @Test
    fun `the JVM exits cleanly with calls in flight`() = Redis().use { redis ->
        val ways = listOf("return" to 0, "exit" to 3, "signal" to 143)
        repeat(System.getenv("PONOS_EXITS")?.toInt() ?: ways.size) { round ->
            val (way, status) = ways[round % ways.size]
            Child("tests.ExitsInFlight", "${redis.url}?prefix=p$round:", way).use { child ->
                assertEquals("busy", child.readLine())
                if (way == "signal") child.terminate()
                assertEquals(status to "", child.end(), "round $round: $way")
            }
        }
    }

    @Test
    @Tag("pool")
    fun `a service finishes its task after SIGTERM`() = Redis().use { redis ->
        story(redis.url) { client ->
            val task = client.pool("p", Codec.text).enqueue("slow", "x")
            Child("tests.Service", redis.url).use { child ->
                assertEquals("began", child.readLine())
                child.terminate()
                assertEquals(0 to "", child.end())
            }
            assertEquals("finished" to 1L, task.result() to task.info().starts)
        }
    }

    @Test
    fun `the jar has the command, in the version of the jar`() = Child("ponos.Cli", "--version").use { child ->
        assertEquals(0 to "ponos ${Ponos.version}\n", child.end())
        assertContains(System.getProperty("java.class.path"), "ponos-${Ponos.version}.jar")
    }

    @Test
    fun `a library that is missing is reported with the platform`() {
        Child("-Duniffi.component.ponos.libraryOverride=absent", "ponos.Cli").use { child ->
            assertContains(child.readLine()!!, "cannot be loaded on ${com.sun.jna.Platform.RESOURCE_PREFIX}")
        }
    }
}
