// Methods that are a loop over operations, or that call a function of the program.

package ponos

import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flow

/** As the `once` that stores JSON, but with this codec. */
public suspend fun <R : Any> PonosJob<*>.once(name: String, codec: Codec<R>, run: suspend () -> R): R =
    once(name, codec, null, run)

/** The items of a list or set; null if the key is absent or has a plain value. */
public fun <T : Any> MapReads<T>.itemsOf(key: String): List<T>? = entry(key)?.items

/** The status now and after each change, until the client is closed. */
public fun Client.statuses(): Flow<ClientStatus> = flow {
    var known = status
    emit(known)
    while (known != ClientStatus.CLOSED) {
        known = statusAfter(known)
        emit(known)
    }
}

/** The progress that its handler reports, until the task has ended. */
public fun Task<*>.watchProgress(): Flow<String> = flow {
    var seen = nextProgress("")
    while (seen.isNotEmpty()) {
        emit(seen)
        seen = nextProgress(seen)
    }
}

/**
 * The output of the task behind a cursor, or from the start, until the task has ended. At an item with
 * [OutputItem.isDiscard], drop the chunks from its [OutputItem.index] on. Errors: as [Task.nextOutput].
 */
public fun Task<*>.watchOutput(after: String? = null): Flow<OutputItem> = flow {
    var items = nextOutput(after.orEmpty())
    while (items.isNotEmpty()) {
        items.forEach { emit(it) }
        items = nextOutput(items.last().cursor)
    }
}

/** The messages of a resident, until it ends: see [PonosJob.receive]. Collect it without a buffer. */
public fun <T : Any> PonosJob<T>.messages(): Flow<T> = flow { while (receive()) emit(message) }

/** The entries of all keys: see [Store.page]. */
public fun <T : Any> Store<T>.all(): Flow<StoreEntry<T>> = pages(::page)

/** The entries of all keys: see [Multistore.page]. */
public fun <T : Any> Multistore<T>.all(): Flow<StoreEntry<T>> = pages(::page)

private fun <T : Any> pages(after: suspend (String) -> List<StoreEntry<T>>): Flow<StoreEntry<T>> = flow {
    var page = after("")
    while (page.isNotEmpty()) {
        page.forEach { emit(it) }
        page = after(page.last().key)
    }
}
