// Handlers that get many tasks in one call.

package ponos

/**
 * Adds a handler that gets many tasks of a kind. The option `together` of its [KindOptions] says how many at most. It
 * returns a result or a failure for each job, in their order.
 *
 * If the handler throws, each task has failed once. Their retries share smaller calls and the last is alone, so only a
 * bad task is given up. Such jobs refuse durable calls.
 */
public fun <T : Any> Handlers<PonosJob<T>, T>.onMany(
    name: String,
    handler: suspend (List<PonosJob<T>>) -> List<Result<T?>>,
): Unit = addMany(name, codec, codec, handler)

/** The same for a kind that has types of its own. */
public fun <T : Any, P : Any, R : Any> Handlers<PonosJob<T>, T>.onMany(
    kind: TaskKind<P, R>,
    handler: suspend (List<PonosJob<P>>) -> List<Result<R>>,
): Unit = addMany(kind.name, kind.payload.inPlaceOf(codec), kind.result.inPlaceOf(codec), handler)

private fun <P : Any, R : Any> Handlers<*, *>.addMany(
    name: String,
    payloadCodec: Codec<P>,
    resultCodec: Codec<R>,
    handler: suspend (List<PonosJob<P>>) -> List<Result<R?>>,
): Unit = add(name, resultCodec) { handle ->
    val call = PonosJob(handle, payloadCodec)
    val jobs = call.gathered()
    // A suspension of any of them has to cancel the handler.
    for (job in jobs) job.handle.handler = handle.handler
    // All tasks may have been cancelled just now.
    val results = if (jobs.isEmpty()) emptyList() else handler(jobs.toList())
    // The core refuses another number of results.
    val ends = results.mapIndexed { index, result ->
        val value = result.getOrNull()?.takeUnless { it == Unit }
        val encoded = jobs.getOrNull(index)?.let { job -> value?.let { encode(job.handle, resultCodec, it) } }
        CallEnd(index.toLong(), encoded, result.exceptionOrNull()?.let(::describe))
    }
    call.endGathered(ends)
    null
}
