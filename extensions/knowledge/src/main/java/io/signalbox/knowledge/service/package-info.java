/** The interface of knowledge bases, and the data that their routes and readers share. */
@NullMarked
package io.signalbox.knowledge.service;

import org.jspecify.annotations.NullMarked;
