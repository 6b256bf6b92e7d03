// Tells the core from which step a call of a handler comes.

package ponos

import kotlinx.coroutines.currentCoroutineContext
import kotlin.coroutines.AbstractCoroutineContextElement
import kotlin.coroutines.CoroutineContext

/** The try of the step that a coroutine belongs to, by the name that the core has given it. */
internal class CurrentTry(val name: String) : AbstractCoroutineContextElement(CurrentTry) {
    companion object Key : CoroutineContext.Key<CurrentTry>
}

/** Empty in a coroutine that has not got the context of its handler. */
internal suspend fun currentOrigin(): String {
    val context = currentCoroutineContext()
    return context[CurrentTry]?.name ?: if (context[CurrentJob] == null) "" else "handler"
}
