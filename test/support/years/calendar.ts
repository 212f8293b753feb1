/** Moves this process's clock from day to day, and runs what people have put off until that day. */
import { install } from "@sinonjs/fake-timers";
import { seeded, type Random } from "../shared/random";

export const DAY_MS = 86_400_000;
export const TEN_YEARS = 3653;
/** Between two seconds, so that no check falls on the very instant at which a certificate ends. */
const START = Date.parse("2031-01-01T06:00:00.500Z");
/** People act from one day to this many days after they have read a step. */
const MAX_DELAY_DAYS = 5;

type Action = () => void | Promise<void>;

/** Replaces `Date` until `close` is called. Timers stay real. */
export class Calendar {
    readonly random: Random;
    /** The number of days since the start. */
    day = 0;
    readonly #clock = install({ now: START, toFake: ["Date"] });
    readonly #tasks = new Map<string, { readonly day: number; readonly action: Action }>();
    readonly #diary: string[] = [];

    constructor(private readonly seed: number) {
        this.random = seeded(seed);
    }

    get date(): string {
        return new Date().toISOString().slice(0, 10);
    }

    get isFirstOfMonth(): boolean {
        return new Date().getUTCDate() === 1;
    }

    /** Schedules a task for some days from now, unless one of that name is waiting already. */
    postpone(name: string, action: Action, days = 1 + this.random.below(MAX_DELAY_DAYS)): void {
        if (!this.#tasks.has(name)) this.#tasks.set(name, { day: this.day + days, action });
    }

    /** Runs the tasks that are due or overdue, in the order in which they were scheduled. */
    async runDueTasks(): Promise<void> {
        for (const [name, { action }] of [...this.#tasks].filter(([, { day }]) => day <= this.day)) {
            this.#tasks.delete(name);
            this.note(name);
            await action();
        }
    }

    passMinutes(minutes: number): void {
        this.#clock.setSystemTime(Date.now() + minutes * 60_000);
    }

    /** Records an event for the message of a failure. With PORTCULLIS_DIARY set, it is also printed. */
    note(text: string): void {
        const line = `${this.date} ${text}`;
        this.#diary.push(line);
        if (process.env.PORTCULLIS_DIARY !== undefined) process.stderr.write(`${line}\n`);
    }

    /** Runs `liveDay` on each of the next days. A failure gets the seed, the date and the last events. */
    async live(days: number, liveDay: Action): Promise<void> {
        for (const end = this.day + days; this.day < end;) {
            this.day += 1;
            this.#clock.setSystemTime(START + this.day * DAY_MS);
            try {
                await liveDay();
            } catch (error) {
                const events = this.#diary.slice(-12).join("\n");
                const context = `PORTCULLIS_SEED=${this.seed} fails on ${this.date}, after:\n${events}`;
                throw new Error(context, { cause: error });
            }
        }
    }

    close(): void {
        this.#clock.uninstall();
    }
}
