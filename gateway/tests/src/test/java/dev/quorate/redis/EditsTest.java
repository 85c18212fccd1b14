package dev.quorate.redis;

import dev.quorate.core.mistakes.EditsContractTest;

class EditsTest extends EditsContractTest {}
