package io.fluxgossip.spring;

import java.util.function.Predicate;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.actuate.endpoint.web.WebServerNamespace;

/** Recognizes the paths of the Actuator wherever they are mapped, including those of probes such as {@code /livez}. */
record ActuatorPaths(BeanFactory beans) implements Predicate<String> {

    /** The class that must be present for this one to be loaded. */
    static final String REQUIRED = "org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints";

    @Override
    public boolean test(String path) {
        return beans.getBeanProvider(PathMappedEndpoints.class).stream().anyMatch(endpoints -> has(endpoints, path));
    }

    private static boolean has(PathMappedEndpoints endpoints, String path) {
        Stream<String> ofProbes = Stream.of(WebServerNamespace.SERVER, WebServerNamespace.MANAGEMENT)
                .flatMap(server -> endpoints.getAdditionalPaths(server, EndpointId.of("health")).stream());
        boolean isListOfLinks = !path.isEmpty() && path.equals(endpoints.getBasePath());
        return isListOfLinks
                || Stream.concat(endpoints.getAllPaths().stream(), ofProbes)
                        .anyMatch(own -> path.equals(own) || path.startsWith(own + "/"));
    }
}
