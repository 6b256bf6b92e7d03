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
): Unit = add(name, codec) { handle ->
    val call = PonosJob(handle, codec)
    val jobs = call.gathered()
    // All tasks may have been cancelled just now.
    val results = if (jobs.isEmpty()) emptyList() else handler(jobs.toList())
    // The core refuses another number of results.
    val ends = results.mapIndexed { index, result ->
        val job = jobs.getOrNull(index)
        val encoded = result.getOrNull()?.takeUnless { it == Unit }?.let { job?.run { encode(this.handle, codec, it) } }
        CallEnd(0, encoded, result.exceptionOrNull()?.let(::describe))
    }
    call.endGathered(ends)
    null
}
