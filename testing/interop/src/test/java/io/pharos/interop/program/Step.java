package io.pharos.interop.program;

/**
 * One step of a program. It depends on no response, and a run leaves it out where it is impossible, so that any step can
 * be removed. {@code toString} gives the Java source for {@link FixedPrograms}.
 */
sealed interface Step {
    /** Whether Apache RocketMQ's servers and tools can do it too. */
    default boolean isPortable() {
        return true;
    }

    /** What the application makes of a message. */
    enum Outcome {
        GOOD,
        FAILS_ONCE,
        BAD,
        /** An {@link Incident} decides. */
        SCRIPTED
    }

    /** Whose requests an operator sends. */
    enum Tool {
        PHAROS,
        MQADMIN
    }

    /** A position in the topic. */
    enum Target {
        EARLIEST,
        /** The first message of the latest send. */
        LAST_SEND,
        LATEST
    }

    /** Sends this many good messages to each queue. */
    record Send(int count) implements Step {
        @Override
        public String toString() {
            return "new Send(" + count + ")";
        }
    }

    /** Sends this many good messages of each of some keys, whose queues the producer's hash selector chooses. */
    record SendKeys(int count) implements Step {
        @Override
        public boolean isPortable() {
            return false;
        }

        @Override
        public String toString() {
            return "new SendKeys(" + count + ")";
        }
    }

    /** Sends a message with this outcome to the first queue, and two good ones after it. */
    record SendToOneQueue(Outcome first) implements Step {
        @Override
        public boolean isPortable() {
            return first != Outcome.BAD;
        }

        @Override
        public String toString() {
            return "new SendToOneQueue(" + first + ")";
        }
    }

    /** Starts a member. Member 1 runs in the process that {@link Fault}s kill and freeze. */
    record Start(int member) implements Step {
        @Override
        public String toString() {
            return "new Start(" + member + ")";
        }
    }

    /** Starts a member during the next {@link Fault}, if that restarts a broker, while the broker is down. */
    record StartInOutage(int member) implements Step {
        @Override
        public String toString() {
            return "new StartInOutage(" + member + ")";
        }
    }

    /** Gives the group order per key, and starts a member that pops beside those that pull, as a rolling deploy does. */
    record StartPopping(int member) implements Step {
        @Override
        public boolean isPortable() {
            return false;
        }

        @Override
        public String toString() {
            return "new StartPopping(" + member + ")";
        }
    }

    record Stop(int member) implements Step {
        @Override
        public String toString() {
            return "new Stop(" + member + ")";
        }
    }

    record Reset(Tool tool, Target to) implements Step {
        @Override
        public String toString() {
            return "new Reset(" + tool + ", " + to + ")";
        }
    }

    /** {@code mqadmin setConsumeMode -m POP -q}: each member also reads the queues of so many others, or all for 0. */
    record ShareQueues(int members) implements Step {
        @Override
        public String toString() {
            return "new ShareQueues(" + members + ")";
        }
    }

    /** What may make dead letters. The group of a program with such a step has one retry. */
    enum Incident implements Step {
        /** The listeners hang, the group is paused, and they fail until shortly before it is resumed. */
        OUTAGE,
        /** A message fails until it is a dead letter, and is resent. */
        RESEND,
        /** A message in a backlog ends its consumer's process at each attempt. */
        CRASH;

        @Override
        public boolean isPortable() {
            return false;
        }

        /** Node.js runs all listeners on one thread, and a consumer that pulls uses no attempt by a crash. */
        boolean appliesTo(Library library, Way way) {
            return library != Library.GRPC_NODE
                    && way.retries()
                    && (this != CRASH || (way.pops() && !way.broadcastsByPop()));
        }

        @Override
        public String toString() {
            return "Step.Incident." + name();
        }
    }

    /** The steps without parameters. */
    enum Simple implements Step {
        /** Waits until the running members have all that they are owed. */
        SETTLE,
        /** The running members go back to the oldest messages. */
        SEEK,
        /** The running lite pull consumers poll no more, as if their application were busy. Only examples use it. */
        STOP_POLLING,
        /** Lets a few seconds pass. Only examples use it. */
        WAIT,
        /** Pauses the group, sends to each queue, and resumes it after a few seconds. */
        PAUSE,
        /** Removes all messages. */
        PURGE,
        /** Removes the messages before the latest send. */
        EXPIRE,
        /** Runs {@code group skip} for the first queue. */
        SKIP,
        /** Deletes the topic, and creates it again. */
        RECREATE,
        /** Adds a queue on each broker group. */
        ADD_QUEUE,
        /** Waits until {@code doctor} names the message that blocks the group. */
        ASK_DOCTOR;

        @Override
        public boolean isPortable() {
            return this != PURGE && this != PAUSE && this != EXPIRE && this != SKIP && this != ASK_DOCTOR;
        }
    }

    /** The steps of a canary, which runs in the process that {@link Fault}s kill and freeze. */
    enum Lane implements Step {
        /** Starts it with half of the messages, and waits until its lane is open. */
        START_CANARY,
        /** Gives it all messages, and sends until it has one. */
        GROW_CANARY,
        /** Its lane closes some seconds later. */
        STOP_CANARY,
        /** Runs {@code group close}, whether it runs or not. */
        CLOSE_LANE;

        @Override
        public boolean isPortable() {
            return false;
        }

        @Override
        public String toString() {
            return "Step.Lane." + name();
        }
    }

    /** A step that hits all programs of a batch. They wait for each other, and it happens once. */
    enum Fault implements Step {
        /** Stops the master of the last broker group cleanly, and starts it. */
        RESTART_BROKER,
        KILL_BROKER,
        /** Kills that master, and starts it with an empty directory. */
        REPLACE_BROKER,
        ELECT,
        ADD_GROUP,
        /** Drains and removes the last broker group. */
        DRAIN,
        KILL_CONSUMERS,
        /** Freezes the process until the brokers have removed its consumers. The programs go on meanwhile. */
        FREEZE_CONSUMERS;

        @Override
        public boolean isPortable() {
            return this != ELECT && this != DRAIN;
        }
    }
}
