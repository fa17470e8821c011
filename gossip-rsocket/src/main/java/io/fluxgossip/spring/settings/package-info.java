/** Interfaces that the packages of the Spring integration share. Not for applications. */
@NullMarked
package io.fluxgossip.spring.settings;

import org.jspecify.annotations.NullMarked;
