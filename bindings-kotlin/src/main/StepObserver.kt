// Lets tracing see the steps of a handler. The package does not depend on OpenTelemetry.

package ponos

import kotlin.coroutines.AbstractCoroutineContextElement
import kotlin.coroutines.CoroutineContext

internal abstract class StepObserver : AbstractCoroutineContextElement(StepObserver) {
    /** Runs one try of the function of a step. */
    abstract suspend fun <R> observe(name: String, run: suspend () -> R): R

    companion object Key : CoroutineContext.Key<StepObserver>
}
