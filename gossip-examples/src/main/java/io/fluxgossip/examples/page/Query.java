package io.fluxgossip.examples.page;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses the query parameters of a URI. */
final class Query {

    private Query() {}

    /** Returns the parameters by name. If a name is repeated, its last value is used. */
    static Map<String, String> of(String uri) {
        Map<String, String> values = new LinkedHashMap<>();
        new QueryStringDecoder(uri)
                .parameters()
                .forEach((String name, List<String> all) -> values.put(name, all.getLast()));
        return values;
    }
}
