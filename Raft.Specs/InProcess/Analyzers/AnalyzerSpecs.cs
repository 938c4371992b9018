using static Raft.Specs.InProcess.Analyzers.AnalyzedCode;

namespace Raft.Specs.InProcess.Analyzers;

/// <summary>The compiler's warnings for a RaftMachine. Each line of a sample names the warnings that it gets.</summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class AnalyzerSpecs
{
    [Fact]
    public Task Each_kind_of_mistake_in_a_handler_gets_its_warning() => Check("""
        public sealed class Desk : RaftMachine<RaftMap<int, string>>
        {
            private static readonly List<int> Seen = [];
            private static readonly Dictionary<int, int> Counts = [];
            private static int _calls;
            private readonly Random _dice = new(4);

            public Desk(TimeProvider time, System.Net.Http.HttpClient http, Random given) : base([])
            {
                Command((Do _) => Keep(DateTime.UtcNow));                           // RAFT001
                Command((Do _) => Keep(time.GetUtcNow()));                          // RAFT001
                Query((Ask _) => Environment.TickCount64);                          // RAFT001
                Command((Do _) => Keep(Random.Shared.Next()));                      // RAFT002
                Command((Do _) => Keep(new Random().Next()));                       // RAFT002
                Command((Do _) => Keep(_dice.Next() + given.Next()));               // RAFT002 RAFT002
                Command((Do _) => Keep("a".GetHashCode()));                         // RAFT002
                Command((Do _) => Keep(Guid.NewGuid()));                            // RAFT003
                Command((Do _) => Keep(Environment.MachineName));                   // RAFT004
                Command((Do _) => Keep(Context.UtcNow.ToLocalTime()));              // RAFT004
                Command((Do _) => Keep(File.ReadAllText("a")));                     // RAFT005
                Command((Do _) => http.GetAsync("a"));                              // RAFT005
                Command(async (Do _) => Keep(1));                                   // RAFT006
                Command((Do _) => Later());                                         // RAFT006
                Command((Do _) => Thread.Sleep(1));                                 // RAFT006
                Command((Do _) => Keep(++_calls));                                  // RAFT007
                Command((Do next) => Seen.Add(next.Number));                        // RAFT007
                Command((Do next) => Counts[next.Number] = 1);                      // RAFT007
                Command((Do next) => State.SetItem(next.Number, "a"));              // RAFT008
                Command((Do next) => { ImmutableList.Create(1).Add(2); });          // RAFT008
                Command((Do next) => { State?.Remove(1); });                        // RAFT008
                Command((Do next) => Keep(next.GetHashCode()));                     // RAFT002
                Command((Do next) => Keep((1, "a").GetHashCode()));                 // RAFT002
                Command(Logged(_ => Keep(Guid.NewGuid())));                         // RAFT003
                Action<Do> kept = _ => Keep(DateTime.UtcNow);                       // RAFT001
                Command(kept);
            }

            private static Action<Do> Logged(Action<Do> handler) => handler;

            private static Task Later() => Task.CompletedTask;

            private void Keep(object value) => State = State.SetItem(0, $"{value}");
        }
        """);

    [Fact]
    public Task A_mistake_is_found_in_all_code_that_a_handler_reaches() => Check("""
        public sealed class Desk : RaftMachine<long>
        {
            private readonly long _started = DateTime.Now.Ticks;                    // RAFT001

            public Desk() : base(DateTime.Now.Ticks)                                // RAFT001
            {
                Command<Do>(Handle);
                Query((Ask _) => Local() + Today + _started + Helpers.Loop<int>(3));

                long Local() => new[] { 1 }.Sum(_ => DateTime.Now.Ticks);           // RAFT001
            }

            private static long Today => DateTime.Today.Ticks;                      // RAFT001

            private void Handle(Do next)
            {
                Rule rule = new Daily();
                State = rule.Due();
                StartTimer("a", TimeSpan.Zero, new Stamped());
            }
        }

        public abstract record Rule { public abstract long Due(); }
        public sealed record Daily : Rule { public override long Due() => DateTime.Now.Ticks; }     // RAFT001
        public sealed record Stamped : IRaftCommand { public Guid Id { get; } = Guid.NewGuid(); }   // RAFT003

        public static class Helpers
        {
            public static long Loop<T>(int left) => left > 0 ? Loop<T>(left - 1) : DateTime.Now.Ticks;  // RAFT001
        }
        """);

    [Fact]
    public Task A_mistake_is_found_behind_a_helper_and_in_what_a_constructor_computes_for_a_handler() => Check("""
        public abstract class Logged<T>(T state) : RaftMachine<T>(state) where T : notnull
        {
            protected void On<C>(Action<C> handler) where C : IRaftCommand => Command((C next) => handler(next));
            protected void Pass<C>(Action<C> handler) where C : IRaftCommand => Command(handler);
            protected void Later(Func<IAnyRaftCommand?> work) => Effect((Mail _, RaftEffectRun _) => Task.Run(work));
        }

        public sealed class Desk : Logged<string>
        {
            private static readonly DateTime Boot;
            private static readonly System.Text.StringBuilder Notes = new();
            private readonly Guid _id, _unused;

            static Desk() { Boot = DateTime.UtcNow; }                               // RAFT001

            public Desk() : base(Environment.MachineName)                           // RAFT004
            {
                _id = Guid.NewGuid();                                               // RAFT003
                _unused = Guid.NewGuid();
                var started = DateTime.UtcNow;                                      // RAFT001
                On((Do _) => State = $"{Boot} {_id} {started} {DateTime.Now}");     // RAFT001
                Pass((Do _) => State = new StreamReader("a").ReadToEnd());          // RAFT005
                Pass((Do _) => Notes.Append(1));                                    // RAFT007
                Later(() => new Do(_unused.Version + DateTime.Now.Day));
            }
        }
        """);

    [Fact]
    public Task A_helper_that_a_handler_shares_with_an_effect_and_a_client_warns_only_in_the_handler() => Check("""
        public static class Util
        {
            public static T Guard<T>(Func<T> work) => Twice(() => work());
            public static T Twice<T>(Func<T> work) => work() ?? work();
            public static Guid OfClient() => Guard(() => Guid.NewGuid());
        }

        public sealed class Desk : RaftMachine<int>
        {
            public Desk() : this(Environment.ProcessorCount) { }

            private Desk(int parallel) : base(0)
            {
                Command((Do _) => { State = Util.Guard(() => DateTime.UtcNow.Day); });     // RAFT001
                Effect(
                    (Mail _, RaftEffectRun _) => Util.Guard(() => Task.Run(IAnyRaftCommand? () => null)),
                    concurrency: parallel);
            }
        }
        """);

    [Fact]
    public Task A_handler_is_checked_if_a_method_returns_it_or_keeps_it_in_a_variable() => Check("""
        public sealed class Desk : RaftMachine<string>
        {
            public Desk() : base("") => SetUp();

            private void SetUp()
            {
                var boot = Environment.TickCount64;                                 // RAFT001
                var forEffects = DateTime.UtcNow;
                Action<Do> kept = _ => State += $"{boot} {Guid.NewGuid()}";         // RAFT003
                Command(Stamped(kept));
                Effect((Mail _, RaftEffectRun _) => Task.FromResult<IAnyRaftCommand?>(new Do(forEffects.Day)));
            }

            private Action<Do> Stamped(Action<Do> handler) => next =>
            {
                var unused = Environment.MachineName;                               // RAFT004
                handler(next);
                State += Now();
            };

            private static int Now()
            {
                var now = DateTime.UtcNow;                                          // RAFT001
                return now.Day;
            }
        }
        """);

    [Fact]
    public Task The_initializers_of_all_types_of_a_state_are_checked() => Check("""
        public sealed record Shop(RaftMap<int, (int, Order?)> Orders);
        public sealed record Order(Payment Payment) { public DateTime At { get; init; } = DateTime.UtcNow; } // RAFT001
        public abstract record Payment;
        public sealed record Card : Payment { public readonly Guid Id = Guid.NewGuid(); }       // RAFT003
        public sealed class Desk() : RaftMachine<Shop>(new([]));

        public sealed record Ticket { public DateTime Created { get; init; } = DateTime.UtcNow; }   // RAFT001
        public sealed class Box<T>() : RaftMachine<RaftList<T>>([]);
        public static class Start { public static RaftMachine Machine() => new Box<Ticket>(); }
        """);

    [Fact]
    public Task Effects_clients_and_the_remedies_get_no_warning() => Check("""
        [RaftType("open")]
        public sealed record Open : IRaftCommand { public Guid Id { get; init; } = Guid.NewGuid(); }
        public sealed record Entry(Open Last, DateTime At) { public Entry(Open last) : this(last, DateTime.Now) { } }

        public sealed class Desk : RaftMachine<RaftMap<Guid, Entry>>
        {
            private const int Limit = 3;
            private static readonly Dictionary<int, int> Rates = new() { [1] = 2 };
            private static int _mails;

            public Desk() : base([])
            {
                Console.WriteLine(Environment.MachineName);
                Command((Open open) =>
                {
                    State = State.SetItem(open.Id, new(open, Context.UtcNow.UtcDateTime)).Remove(Context.NewGuid());
                    var dice = new Random(Rates[1] + Limit + nameof(DateTime.Now).Length + open.Id.GetHashCode());
                    new System.Text.StringBuilder().Append(dice.Next());
                    Emit(new Mail());
                });
                Effect(async (Mail mail, RaftEffectRun run) =>
                {
                    await Send();
                    return new Open();
                });
            }

            public static Entry ForClients() => new(new Open());

            private static Task Send() => File.WriteAllTextAsync($"{Guid.NewGuid()}", $"{DateTime.Now} {_mails++}");
        }
        """);

    [Fact]
    public Task A_time_is_taken_as_local_unless_it_is_evidently_UTC() => Check("""
        public sealed class Desk : RaftMachine<DateTime>
        {
            public Desk() : base(default) => Command((Do next) =>
            {
                StartTimerAt("a", Context.UtcNow.Date.AddDays(1), next);            // RAFT009
                Keep(new DateTimeOffset(State));                                    // RAFT009
                Keep(State.ToUniversalTime());                                      // RAFT009
                State = Context.UtcNow > State ? State : default;                   // RAFT009
                var midnight = Context.UtcNow.Date;
                Keep(midnight);                                                     // RAFT009
                var today = Context.UtcNow.UtcDateTime.Date;
                Keep(today.AddDays(1) + TimeSpan.FromHours(2));
                Keep(new DateTimeOffset(State, TimeSpan.Zero));
                Keep(DateTime.SpecifyKind(State, DateTimeKind.Utc));
                Keep(new DateTime(2030, 1, 1, 0, 0, 0, DateTimeKind.Utc));
                var later = today;
                later = State;
                Keep(later);                                                        // RAFT009
            });

            private void Keep(DateTimeOffset time) => State = time.UtcDateTime;
        }
        """);

    [Fact]
    public Task The_order_of_a_hash_table_is_followed_to_its_use() => Check("""
        public sealed class Desk : RaftMachine<RaftList<string>>
        {
            public Desk() : base([]) => Command((Do _) =>
            {
                var (set, map) = (State.ToImmutableHashSet(), State.ToDictionary(name => name));
                foreach (var bidder in set) Emit(new Mail());                       // RAFT010
                foreach (var key in map.Keys.Where(name => name != "")) { }         // RAFT010
                State = [.. set];                                                   // RAFT010
                State = new(set.Select(name => name));                              // RAFT010
                State = [set.First(), string.Join(",", map.Values)];                // RAFT010 RAFT010
                var some = from name in set where name != "" select name;
                State = [.. some.Take(1)];                                          // RAFT010
                State = [.. set.Order(StringComparer.Ordinal), $"{some.Count()} {set.Any()} {map["a"]}"];
                RaftSet<string> sorted = [.. set], other = new(some);
                foreach (var name in sorted.Concat(set.ToImmutableSortedSet(StringComparer.Ordinal))) { }
                State = set.Union(map.Keys).SetEquals(some.ToHashSet()) ? State : [];
            });
        }
        """);

    [Fact]
    public Task A_migration_must_not_take_a_time_as_local() => Check("""
        public sealed record Old(System.DateTime At);
        public sealed record Visit(System.DateTimeOffset At);
        public sealed class Visits : RaftTableMachine
        {
            public Visits() => Migrate(2, Table<int, Visit>("visits"),
                (Old old) => new Visit(old.At),                                     // RAFT009
                back: visit => new Old(visit.At.UtcDateTime));
        }
        """);

    [Fact]
    public Task Each_kind_of_handler_can_use_only_its_part_of_the_machine() => Check("""
        public sealed class Desk : RaftMachine<long>
        {
            public Desk() : base(0)
            {
                Command((Do next) => Guard(() => State = Now() + Count()));
                Query((Ask _) => Now() + Count() + Guard(() => State));
                Query((Ask _) => State++);                                          // RAFT011
                Query((Ask _) => { Emit(new Mail()); return State; });              // RAFT011
                OnGivenUp((Mail _, RaftFailure _) => new Do((int)(State + DateTime.Now.Day)));
                OnFailed((Do _, RaftFailure _) => new Do((int)Context.Index));      // RAFT011
                Effect(async (Mail _, RaftEffectRun _) =>
                {
                    await Task.Yield();
                    CancelTimer("a");                                               // RAFT012
                    return new Do((int)Count());
                });
            }

            private long Now() => Context.ClockMs;                                  // RAFT011

            private long Count() => State;                                          // RAFT012

            private static long Guard(Func<long> work) => work();
        }
        """);

    [Fact]
    public Task Operators_are_followed() => Check("""
        public readonly record struct Due(long Ticks)
        {
            public static Due operator +(Due one, int days) => new(DateTime.Now.Ticks);     // RAFT001
            public static Due operator -(Due one, int days) => new(DateTime.Now.Ticks);
            public static Due operator ++(Due one) => new(Random.Shared.Next());            // RAFT002
            public static implicit operator Due(int days) => new(Environment.ProcessId);    // RAFT004
        }

        public sealed class Desk : RaftMachine<Due>
        {
            public Desk() : base(default) => Command((Do next) => { State = next.Number; State += 1; State++; });
        }
        """);

    [Fact]
    public Task Harmless_code_that_looks_like_a_mistake_gets_no_warning() => Check("""
        public sealed record Bid(int Amount)
        {
            public Bid Checked() => Amount > 0 ? this : throw new CommandFailedException("no");
            public Bid Raised() => Amount > 9 ? this : this with { Amount = 9 };
        }

        public static class Guards { public static Bid Open(this Bid bid) { _ = 1 / bid.Amount; return bid; } }

        public sealed class Desk : RaftMachine<Bid>
        {
            private static int _limit = 3, _calls;
            public static int Shared = 3;
            private static string Name { get; set; } = "a";

            public Desk() : base(new(1)) => Command((Do _) =>
            {
                State.Checked();
                State.Open();
                State.Raised();                                                     // RAFT008
                ImmutableQueue.Create(1).Dequeue(out var first);
                State = new(first + _limit + Name.Length + (int)System.Net.Sockets.AddressFamily.InterNetwork);
                State = new(_calls + Shared);                                       // RAFT007 RAFT007
            });

            public static void Called() => Interlocked.Increment(ref _calls);
        }
        """);

    [Fact]
    public async Task The_advice_for_a_conversion_needs_no_context()
    {
        const string source = """
            public sealed class Old() : RaftMachine<int>(0);
            public sealed class Next : RaftMachine<Guid>
            {
                public Next() : base(Guid.Empty) => Succeeds(2, new Old(), _ => Guid.NewGuid());
            }
            """;

        Assert.Matches("RAFT003.*from the old state", $"{Assert.Single(await Warnings([Types, source]))}");
    }
}
