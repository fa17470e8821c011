package io.fluxgossip;

import io.fluxgossip.codec.EventKinds;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.module.SimpleModule;

/**
 * A Jackson module that writes {@link Change}, {@link Event} and {@link MemberEvent} as JSON with their kind: {@code
 * {"kind":"put","key":"dark-mode","value":true,...}}. Mappers that look for modules on the class path have it, as that
 * of Spring Boot; others take it by {@code JsonMapper.builder().addModule(new EventsModule())}.
 */
public final class EventsModule extends SimpleModule {

    private static final long serialVersionUID = 1L;

    /** With all kinds of events. */
    public EventsModule() {
        super("flux-gossip");
        EventKinds.MIX_INS.forEach(this::setMixInAnnotation);
        EventKinds.forEach((type, kind) -> registerSubtypes(new NamedType(type, kind)));
    }
}
