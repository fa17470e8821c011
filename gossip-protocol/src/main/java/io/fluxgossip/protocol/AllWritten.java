package io.fluxgossip.protocol;

import io.fluxgossip.model.WriteRefusedException;
import io.fluxgossip.protocol.context.Effect;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of several writes.
 *
 * @param count number of applied writes, from the first one on
 * @param refusal why the next write was refused; null if all were applied
 */
public record AllWritten(int count, @Nullable WriteRefusedException refusal, List<Effect> effects) {}
