// Runs the function of `once` between the calls that the core has for it.

package ponos

import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.ensureActive
import kotlinx.coroutines.isActive
import kotlinx.coroutines.withContext
import kotlinx.coroutines.withTimeoutOrNull
import kotlin.reflect.KType
import kotlin.reflect.typeOf
import kotlin.time.Duration

/**
 * Calls [run] and stores its result as a checkpoint, in JSON. Each later run of the task gets the stored result, and
 * does not call it. The first run gets the stored result too. [R] may be `Unit` or nullable. If the pool has a codec of
 * your own, the result goes through that. One that it cannot take is stored as plain JSON, with a warning.
 *
 * If the handler fails with an error of [run], the next attempt calls [run] again. If it goes on, later runs get a copy
 * of the error, with its class, its message and its simple fields.
 *
 * Errors: those of [run]; [PonosException.Invalid] if its result cannot be
 * stored: then it is not. Consistency: if the worker dies before the result is stored, [run] is called again: see
 * [PonosJob.tokenOf]. A name that is used twice gives the first result, and a warning. Cost: one round trip, which
 * concurrent calls share; none if it is stored.
 *
 * @param retries After an error only [run] is retried, up to so many times, with the pauses of the task. Then the last
 * error is stored: each run gets a [PonosException.Conflict] with a copy of it as its cause, so the handler can undo
 * earlier steps.
 */
public suspend inline fun <reified R> PonosJob<*>.once(
    name: String,
    retries: Int? = null,
    noinline run: suspend () -> R,
): R = onceInJson(name, typeOf<R>(), retries, null, run) as R

/** As `once`, but each try is cancelled after [timeout], and then fails with [PonosException.Timeout]. */
public suspend inline fun <reified R> PonosJob<*>.once(
    name: String,
    timeout: Duration,
    retries: Int? = null,
    noinline run: suspend () -> R,
): R = onceInJson(name, typeOf<R>(), retries, timeout, run) as R

/** As the `once` that stores JSON, but with this codec. */
public suspend fun <R : Any> PonosJob<*>.once(name: String, codec: Codec<R>, retries: Int?, run: suspend () -> R): R =
    OnceCall(handle, name, codec, retries, null, run).result()

/** As the `once` with a time-out that stores JSON, but with this codec. */
public suspend fun <R : Any> PonosJob<*>.once(
    name: String,
    codec: Codec<R>,
    timeout: Duration,
    retries: Int? = null,
    run: suspend () -> R,
): R = OnceCall(handle, name, codec, retries, timeout, run).result()

/**
 * As `once` with [retries], and with a retry policy of its own.
 *
 * @param retryAfter The pause before the first retry. It doubles with each failure. Default: that of the task, or 1 s
 * with [retryAfterMax].
 * @param retryAfterMax The longest pause. Default: that of the task, or 5 min with [retryAfter].
 * @param timeout How long each try may take. One that takes longer is always retried. Default: no limit.
 * @param retryIf Whether an error of [run] is retried. If not, it is stored at once. Default: each is.
 */
public suspend inline fun <reified R> PonosJob<*>.once(
    name: String,
    retries: Int,
    retryAfter: Duration? = null,
    retryAfterMax: Duration? = null,
    timeout: Duration? = null,
    noinline retryIf: ((Exception) -> Boolean)? = null,
    noinline run: suspend () -> R,
): R = onceInJson(name, typeOf<R>(), retries, timeout, run, RetryPolicy(retryAfter, retryAfterMax, retryIf)) as R

/** As the `once` with a retry policy that stores JSON, but with this codec. */
public suspend fun <R : Any> PonosJob<*>.once(
    name: String,
    codec: Codec<R>,
    retries: Int,
    retryAfter: Duration? = null,
    retryAfterMax: Duration? = null,
    timeout: Duration? = null,
    retryIf: ((Exception) -> Boolean)? = null,
    run: suspend () -> R,
): R {
    val policy = RetryPolicy(retryAfter, retryAfterMax, retryIf)
    return OnceCall(handle, name, codec, retries, timeout, run, policy).result()
}

@PublishedApi
internal class RetryPolicy(
    val retryAfter: Duration? = null,
    val retryAfterMax: Duration? = null,
    val retryIf: ((Exception) -> Boolean)? = null,
)

@PublishedApi
internal suspend fun PonosJob<*>.onceInJson(
    name: String,
    type: KType,
    retries: Int?,
    timeout: Duration?,
    run: suspend () -> Any?,
    policy: RetryPolicy = RetryPolicy(),
): Any? {
    val json = codec.jsonOf<Any>(type).withPayload { handle.now("job.payload").asBytes() }
    return OnceCall(handle, name, json, retries, timeout, run, policy).result { stored ->
        val isNull = type.isMarkedNullable && (stored.isEmpty() || stored.contentEquals("null".toUtf8()))
        if (isNull) null else json.read(stored)
    }
}

/** Exactly one call tells the core how each call of [run] has ended: until then the task cannot be suspended. */
private class OnceCall<R : Any>(
    private val handle: Handle,
    private val name: String,
    private val codec: Codec<R>,
    private val retries: Int?,
    private val timeout: Duration?,
    private val run: suspend () -> R?,
    private val policy: RetryPolicy = RetryPolicy(),
) {
    private val job: PonosJob<ByteArray> = PonosJob(handle, Codec.bytes)

    private val handOver: HandOver = HandOver(handle)

    private var hasFailed: Boolean = false

    suspend fun result(): R = result(codec::read)

    suspend fun <V> result(decode: (ByteArray) -> V): V = endAfter({ handOver.endOutcome() }) {
        val stored = stored()
        handle.readStored(name) { decode(stored) }
    }

    private suspend fun stored(): ByteArray = handle.errors.noting(name) {
        if (policy.retryAfter != null || policy.retryAfterMax != null) {
            job.setBackoff(name, retries?.toLong(), policy.retryAfter, policy.retryAfterMax)
        }
        while (true) {
            val outcome = attempt(nextTry() ?: break)
            val next = outcome?.fold({ store(it) }, { fail(it) }) ?: end("timed_out", ByteArray(0))
            when (next) {
                "return" -> break
                "raise" -> outcome?.getOrThrow()
            }
        }
        job.recall(name)
    }

    /** Null if the function does not have to run. Throws the error that an earlier run has gone past. */
    private suspend fun nextTry(): CurrentTry? {
        // Only the pause before a retry can suspend the task.
        val start = if (retries == null && !hasFailed) begin() else handle.branches.waiting { begin() }
        if (start.first() != "raise") return start.getOrNull(1)?.let(::CurrentTry)
        val (_, detail, conflict) = start
        throw restoreError(detail, run.javaClass.classLoader) ?: PonosException.Conflict(conflict)
    }

    private suspend fun begin(): List<String> = try {
        handOver.answered { job.once(name, retries?.toLong(), timeout) }
    } catch (conflict: PonosException.Conflict) {
        // The run in which the function has failed gets a copy too, so that all runs see the same.
        val cause = restoreError(job.storedError(name), run.javaClass.classLoader) ?: throw conflict
        throw PonosException.Conflict(conflict.message, conflict.maybeApplied, cause)
    }

    private suspend fun observed(current: CurrentTry): R? = withElement(current) {
        val observer = currentCoroutineContext()[StepObserver]
        if (observer == null) run() else observer.observe(name, run)
    }

    /** Null if it has timed out. Work that was finished in spite of a cancellation counts. */
    private suspend fun attempt(current: CurrentTry): Result<R?>? {
        handOver.end()
        val timeout = timeout ?: return runCatching { observed(current) }
        var outcome: Result<R?>? = null
        val limited = runCatching {
            withTimeoutOrNull(timeout) {
                outcome = runCatching { observed(current) }
                // A block that has never suspended would count as in time.
                ensureActive()
            }
        }
        if (outcome?.isSuccess == true) return outcome
        return limited.fold(onSuccess = { inTime -> inTime?.let { outcome } }, onFailure = { Result.failure(it) })
    }

    private suspend fun fail(error: Throwable): String {
        // A `withTimeout` inside the function also throws a CancellationException, and that is a failure.
        if (currentCoroutineContext().isActive && error is Exception) {
            hasFailed = true
            val isRetried = runCatching { policy.retryIf?.invoke(error) ?: true }
            // As the error of this try, one of the predicate is logged and replayed.
            val failure = isRetried.exceptionOrNull() ?: error
            val outcome = if (isRetried.getOrDefault(true)) "failed" else "failed_for_good"
            return end(outcome, describe(failure).toUtf8(), storeError(failure))
        }
        job.abandonOnce(name)
        throw error
    }

    private suspend fun store(result: R?): String {
        val encoded = runCatching { encode(result) }.getOrElse { return end("unencodable", describe(it).toUtf8()) }
        return end("returned", encoded)
    }

    /** Work that is done is stored even if its caller has lost interest. */
    private suspend fun end(outcome: String, data: ByteArray, detail: String? = null): String =
        handOver.answered { withContext(NonCancellable) { job.endOnce(name, outcome, data, detail) } }

    /** A codec of the program has to read what is stored, so only JSON's `Unit` is left out. */
    private fun encode(result: R?): ByteArray =
        if (result == null || (result == Unit && codec.plainJson != null)) ByteArray(0) else codec.writeResult(result)
}
