// Tells the core from which step a call of a handler comes.

package ponos

import kotlinx.coroutines.currentCoroutineContext
import kotlin.coroutines.AbstractCoroutineContextElement
import kotlin.coroutines.Continuation
import kotlin.coroutines.CoroutineContext
import kotlin.coroutines.intrinsics.startCoroutineUninterceptedOrReturn
import kotlin.coroutines.intrinsics.suspendCoroutineUninterceptedOrReturn

/** The try of the step that a coroutine belongs to, by the name that the core has given it. */
internal class CurrentTry(val name: String) : AbstractCoroutineContextElement(CurrentTry) {
    /** Unlike `withContext`, it neither drops the result of a function that has ended in spite of a cancellation, nor copies its error. */
    suspend fun <R> around(run: suspend () -> R): R = suspendCoroutineUninterceptedOrReturn { caller ->
        run.startCoroutineUninterceptedOrReturn(Continuation(caller.context + this, caller::resumeWith))
    }

    companion object Key : CoroutineContext.Key<CurrentTry>
}

/** Empty in a coroutine that has not got the context of its handler. */
internal suspend fun currentOrigin(): String {
    val context = currentCoroutineContext()
    return context[CurrentTry]?.name ?: if (context[CurrentJob] == null) "" else "handler"
}
