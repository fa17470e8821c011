package io.fluxgossip.protocol;

import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.context.Effect;
import java.util.List;

/** The result of a write. */
public record Written(Entry entry, List<Effect> effects) {}
