using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Tables;

/// <summary>Commands, queries and limits within one release.</summary>
public sealed class TableSpecs : TableBench
{
    private readonly RaftTable<int, string> _items;
    private RaftTable<string, int> _names = null!;

    public TableSpecs() => _items = Deploy<string>((release, _) =>
    {
        _names = release.Has<string, int>("names");
        release.Runs((Mail _) => { });
    });

    [Fact]
    public void A_command_sees_its_own_writes_and_a_failure_undoes_its_rows_timers_and_effects()
    {
        Do(() => _items.Set(1, "one"));

        var reason = Fails(() => Do(() =>
        {
            _items.Set(2, "two");
            _names.Set("two", 2);
            _items.Remove(1, out var removed);
            Machine.Later(new OpenTables.Act());
            Machine.Emits(new Mail(""));
            throw new CommandFailedException($"{removed} {_items[2]} {_items.Count} {_items.ContainsKey(1)}");
        }));

        Assert.Equal("one two 1 False", reason);
        Assert.Equal(("one", 1, 0, true),
            Read(() => (_items.Seek().Single().Value, _items.Count, _names.Count, Pending.IsEmpty)));
    }

    [Theory]
    [InlineData(-0.001)]
    [InlineData(-1)]
    public void A_timer_with_a_negative_delay_is_due_at_once(double seconds)
    {
        Do(() => Machine.Later(new OpenTables.Act(), seconds));

        Assert.Equal(ClockMs, Pending.Timers.Single().DueMs);
    }

    [Fact]
    public void Timers_effects_and_unhandled_failures_are_in_the_image()
    {
        Do(() => Machine.Later(new OpenTables.Act()));
        Machine.Code.Value = () => throw new CommandFailedException("no");
        Fails(Tick);
        Do(() => Machine.Later(new OpenTables.Act(), seconds: 5));
        Do(() => Machine.Emits(new Mail("")));

        Deploy<string>();

        Assert.Equal((5000, "mail", "no"),
            (Pending.Timers.Single().DueMs, Pending.Effects.Single().Kind, Pending.Failures.Latest.Single().Reason));
        Commit(AdminRequests.Dismiss("ana", long.MaxValue));
        Deploy<string>();
        Assert.Equal((0, 0), (Pending.Failures.Count, Pending.Failures.Latest.Count));
    }

    [Fact]
    public void Only_later_commands_see_an_uncommitted_row_and_their_rejection_is_an_entry_too()
    {
        Append(() => _items.Set(1, "first"));
        Append(() => _items.Set(1, "second"));
        Assert.False(Read(() => _items.ContainsKey(1)) || Stores("first"));
        ApplyNext();

        var rejection = Append(() => throw new CommandFailedException(_items[1]));

        Assert.Equal(("second", true), (rejection.Failure, ResultFrame.IsResult(rejection.Payload)));
        LoseUncommitted();
        Assert.Equal("first", Fails(() => Do(() => throw new CommandFailedException(_items[1]))));
    }

    [Fact]
    public void A_range_sees_the_table_as_at_its_seek()
    {
        Load(_items, 50, _ => "old");

        Do(() =>
        {
            foreach (var (key, text) in _items.Seek())
            {
                _items.Remove(key + 1);
                _items.Set(key + 100, text);
            }
        });

        Assert.Equal([1, .. Enumerable.Range(101, 50)], Keys(_items.Seek));
    }

    [Fact]
    public void A_table_throws_outside_a_handler_and_a_range_after_its_own()
    {
        Load(_items, 2, _ => "");
        using var begun = Read(() => _items.Seek().GetEnumerator() is var rows && rows.MoveNext() ? rows : null)!;
        var range = Read(_items.Seek);

        Assert.Throws<InvalidOperationException>(() => _items.Count);
        Assert.Throws<InvalidOperationException>(() => begun.MoveNext());
        Assert.Throws<InvalidOperationException>(() => Read(range.ToList));
        Assert.Throws<InvalidOperationException>(() => Read(() => _items.Remove(1)));
    }

    [Theory]
    [InlineData("a key of names has more than 1024 bytes")]
    [InlineData("a row of items has")]
    [InlineData("raft.max-command-size")]
    [InlineData("reads more than 10000 rows")]
    public void A_command_past_a_limit_fails_whole_although_its_handler_catches_that(string error)
    {
        Action excess = error[..3] switch
        {
            "a k" => () => _names.Set(new string('k', 1030), 1),
            "a r" => () => _items.Set(2, new string('r', 300_000)),
            "raf" => () => Enumerable.Range(2, 6).ToList().ForEach(key => _items.Set(key, new string('r', 200_000))),
            _ => () => _ = Enumerable.Range(0, 10_001).Count(_items.ContainsKey),
        };

        Assert.Contains(error, Fails(() => Do(() =>
        {
            _items.Set(1, "half");
            _ = Record.Exception(excess);
        })));
        Assert.Equal(0, Read(() => _items.Count));
    }

    [Fact]
    public void Effects_count_towards_the_size_of_a_result()
    {
        MaxCommandBytes = 2000;

        Assert.Contains("raft.max-command-size", Fails(() => Do(() => Machine.Emits(new Mail(new string('m', 2000))))));
    }

    [Fact]
    public void A_handler_stops_as_soon_as_its_effects_are_too_many_but_may_restart_one_timer_at_will()
    {
        (MaxCommandBytes, var emitted) = (2000, 0);

        Assert.Contains("raft.max-command-size", Fails(() => Do(() =>
        {
            for (; emitted < 10_000; emitted++)
                Machine.Emits(new Mail(""));
        })));
        Do(() => Enumerable.Range(0, 1000).ToList().ForEach(_ => Machine.Later(new OpenTables.Act())));

        Assert.InRange(emitted, 10, 100);
        Assert.Single(Pending.Timers);
    }

    [Fact]
    public void A_background_query_may_read_any_number_of_rows_and_names_the_position_of_its_view()
    {
        var query = Engine.QueryLater(BytesOf(new OpenTables.AskSlowly()))!;
        Do(() => _items.Set(1, ""));
        var found = 0;
        Machine.Code.Value = () => found = Enumerable.Range(0, 10_001).Count(_items.ContainsKey);

        Assert.Equal((Index, 1), (query().Position, found));
        Assert.Contains("inBackground", Fails(() => Ask(new OpenTables.Ask())));
    }

    [Fact]
    public void A_row_that_a_converter_rounds_is_refused()
    {
        RaftTable<int, Priced> prices = null!;
        Deploy<string>((release, _) =>
        {
            release.Lacks("names");
            prices = release.Has<int, Priced>("prices");
        });

        Do(() => prices.Set(1, new(2)));
        Assert.Contains("does not read back", Fails(() => Do(() => prices.Set(1, new(2.5m)))));
    }

    [Fact]
    public void Bytes_of_a_client_that_look_like_a_result_are_no_command()
    {
        var result = Append(() => _items.Set(1, "forged")).Payload;
        LoseUncommitted();

        Assert.Contains("no command", Fails(() => Commit(result)));
        Assert.False(Stores("forged"));
    }

    [Fact]
    public void A_node_stops_at_a_result_whose_predecessor_was_skipped_and_at_the_entry_of_another_machine()
    {
        Append(() => _items.Set(1, "skipped"));
        var later = Append(() => _items.Set(2, _items[1])).Payload;

        Assert.Contains(
            "skipped", Assert.Throws<InvalidDataException>(() => Engine.Apply(new(Index, 1), later)).Message);
        Assert.Throws<InvalidDataException>(() => Engine.Apply(new(Index, 1), BytesOf(new OpenTables.Act())));
    }

    [Fact]
    public void A_recovery_refuses_to_skip_a_result()
    {
        var (ledger, result) = (new Actors.Consensus.Ledger(), Append(() => { }).Payload);
        ledger.Apply(new TermStarted(1));
        ledger.Apply(
            new EntriesAppended(0, [new() { Index = 1, Term = 1, Kind = EntryKind.Command, Payload = result }]));

        var refusal = Assert.Throws<InvalidDataException>(() => Actors.Offline.RecoveryEvents.Skip(ledger.Log, 1, ""));

        Assert.Contains("cannot be skipped", refusal.Message);
    }

    [Fact]
    public void Damaged_proposals_get_an_outcome_and_damaged_results_an_error()
    {
        var random = new Random(1);
        Do(() => _items.Set(1, "kept"));
        var result = Append(() => { }).Payload;
        ApplyNext();
        ReadOnlyMemory<byte>[] samples = [Engine.Declaration, BytesOf(new OpenTables.Act()), result];

        for (var round = 0; round < 1500; round++)
        {
            var bytes = samples[round % 3].ToArray()[..^random.Next(2)];
            bytes[random.Next(bytes.Length)] = (byte)random.Next(random.Next(2) == 0 ? 8 : 256);
            Assert.True(ResultFrame.IsResult(Append(bytes).Payload));
            Assert.True(Record.Exception(() => TableResult.Read(bytes, 2)) is null or InvalidDataException);
            LoseUncommitted();
        }
    }

    [RaftType("mail")]
    private sealed record Mail(string Text) : IRaftEffect;

    private sealed record Priced([property: JsonConverter(typeof(Rounding))] decimal Price);

    private sealed class Rounding : JsonConverter<decimal>
    {
        public override decimal Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetDecimal();

        public override void Write(Utf8JsonWriter writer, decimal value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(Math.Round(value));
    }
}
