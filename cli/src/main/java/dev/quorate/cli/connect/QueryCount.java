package dev.quorate.cli.connect;

import dev.quorate.proto.kv.v1.QueryRequest;
import dev.quorate.proto.kv.v1.QueryResponse;
import java.util.concurrent.atomic.AtomicLong;

/** Has the nodes count the keys of a query. Those of version 1.4.0 list the keys all the same, so both kinds of answer are added up. */
public final class QueryCount {
    private QueryCount() {}

    /** Sends the request for one page. */
    public interface PageCall<E extends Exception> {
        QueryResponse send(QueryRequest request) throws E;
    }

    /** @param found grows with each page, so another thread can show the progress */
    public static <E extends Exception> void addTo(AtomicLong found, QueryRequest query, PageCall<E> call) throws E {
        QueryRequest.Builder request = query.toBuilder().setCountOnly(true).setKeysOnly(true);
        do {
            QueryResponse page = call.send(request.build());
            found.addAndGet(page.getCount() + page.getEntriesCount());
            request.setAfter(page.getResumeAfter());
        } while (!request.getAfter().isEmpty());
    }
}
