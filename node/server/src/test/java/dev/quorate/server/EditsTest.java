package dev.quorate.server;

import dev.quorate.core.mistakes.EditsContractTest;

class EditsTest extends EditsContractTest {}
