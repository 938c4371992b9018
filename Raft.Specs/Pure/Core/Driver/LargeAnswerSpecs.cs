using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Specs.Pure.Core.Protocol;
using static Raft.Specs.Pure.Core.Driver.LargeAnswerWorld;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>Answers that are larger than a frame of the transport.</summary>
public sealed class LargeAnswerSpecs
{
    private const int MiB = 1 << 20;

    private static readonly CommandAnswer.Committed Large = new(9, 1, ResultOf(5 * MiB));

    [Theory]
    [InlineData(32_000)]
    [InlineData(4 * MiB)]
    public void A_result_of_any_size_arrives_whole_and_only_a_window_of_it_is_on_its_way(int frame)
    {
        var world = new LargeAnswerWorld(frame: frame);
        var (client, part) = (world.Connect(), AnswerParts.PartBytes(frame, frame));

        var outcomes = new[] { 0, part - 1, part, part + 1, 2 * part, frame, 32 * MiB }
            .SelectMany(size => new[] { client.Ask(size), client.Ask(size, isRead: true) }).ToList();
        world.Run(5);

        Assert.All(outcomes, outcome => Assert.True(outcome.IsWhole));
        Assert.InRange(world.MostPartBytes, part, IncomingAnswers.WindowBytes);
        Assert.Equal((0, 0), (world.Outgoing.Used, world.Incoming.Used));
    }

    [Fact]
    public void Lost_and_repeated_messages_lose_no_result()
    {
        for (var seed = 0; seed < SpecRun.Size(30, 300); seed++)
        {
            var random = new Random(seed);
            var world = new LargeAnswerWorld(seed, random.Next(32_000, 200_000));
            var loss = random.NextDouble() / 10;
            world.Network = message => random.NextDouble() < loss ? []
                : message is not (ClientCall or ClientReturn) && random.Next(20) == 0 ? [message, message]
                : [message];
            var clients = new[] { world.Connect(), world.Connect() };

            var outcomes = Enumerable.Range(0, 10)
                .Select(i => clients[i % 2].Ask(random.Next(70_000, 600_000), isRead: random.Next(3) == 0)).ToList();
            world.Run(320);

            Assert.True(outcomes.All(outcome => outcome.IsWhole), $"seed {seed}");
            Assert.Equal((0, 0), (world.Outgoing.Used, world.Incoming.Used));
        }
    }

    [Fact]
    public void A_command_is_not_sent_again_while_its_result_arrives()
    {
        var world = new LargeAnswerWorld { Latency = TimeSpan.FromMilliseconds(200) };

        var outcome = world.Connect().Ask(20 * MiB);
        world.Run(12);
        Assert.False(outcome.IsWhole);
        world.Run(10);

        Assert.True(outcome.IsWhole);
        Assert.Equal(1, world.Tries);
    }

    [Fact]
    public void A_transfer_continues_after_a_broken_connection_although_another_node_has_forgotten_the_result()
    {
        var world = new LargeAnswerWorld();
        var client = world.Connect();
        var outcome = client.Ask(20 * MiB);
        world.Run(0.02);

        world.Network = _ => [];
        world.Run(5);
        client.Receive(new ClientReturn(outcome.Number, new CommandAnswer.Forgotten("no longer stored")));
        world.Network = message => [message];
        world.Run(5);

        Assert.True(outcome.IsWhole);
    }

    [Fact]
    public void A_transfer_without_messages_ends_on_both_sides_and_the_command_is_not_called_refused()
    {
        var world = new LargeAnswerWorld();
        var outcome = world.Connect().Ask(20 * MiB);
        world.Run(0.02);
        Assert.Equal((20 * MiB, 20 * MiB), (world.Outgoing.Used, world.Incoming.Used));

        world.Network = _ => [];
        world.Run(11);
        Assert.Equal((0, 0), (world.Outgoing.Used, world.Incoming.Used));
        world.Network = message => [message];
        world.Run(3);

        Assert.IsType<CommandAnswer.Unknown>(outcome.Other);
    }

    [Fact]
    public void A_caller_whose_time_is_over_learns_that_the_command_was_carried_out_and_frees_the_memory()
    {
        var world = new LargeAnswerWorld { Latency = TimeSpan.FromMilliseconds(100) };

        var outcome = world.Connect().Ask(20 * MiB, seconds: 2);
        world.Run(2.5);

        Assert.Contains("was carried out", Assert.IsType<CommandAnswer.Unknown>(outcome.Other).Reason);
        Assert.Equal((0, 0), (world.Outgoing.Used, world.Incoming.Used));
    }

    /// <summary>The budget has room for eight results, as with results of 32 MiB and the default budget.</summary>
    [Theory]
    [InlineData(1, false)]
    [InlineData(1000, false)]
    [InlineData(1000, true)]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_thousand_requests_for_large_results_wait_for_the_budget_and_none_is_lost(int clients, bool isRead)
    {
        const int size = 128 * 1024;
        var world = new LargeAnswerWorld(budget: 8 * size) { DropsLowerNumbers = true };
        var callers = Enumerable.Range(0, clients).Select(_ => world.Connect()).ToList();
        callers[0].Ask(size);
        world.Run(1);

        var outcomes = Enumerable.Range(0, 1000).Select(i => callers[i % clients].Ask(size, isRead)).ToList();
        world.Run(60);

        Assert.All(outcomes, outcome => Assert.True(outcome.IsWhole));
        Assert.Equal(isRead ? 1 : 1001, world.Applied);
        Assert.InRange(world.MostOutgoing, size, 16 * size);
        Assert.InRange(world.MostIncoming, size, 8 * size);
    }

    [Fact]
    public void A_refused_command_is_applied_although_a_later_one_with_a_large_result_has_passed_it()
    {
        var world = new LargeAnswerWorld(budget: MiB) { DropsLowerNumbers = true };
        var client = world.Connect();
        var outcomes = new List<Outcome>();

        for (var i = 0; i < 40; i++)
        {
            outcomes.Add(client.Ask(MiB));
            world.Run(0.004);
        }

        world.Run(30);

        Assert.True(world.Tries > 40, "no command was refused");
        Assert.Equal((40, 40), (world.Applied, outcomes.Count(outcome => outcome.IsWhole)));
    }

    [Fact]
    public void A_first_burst_beyond_four_budgets_is_told_that_its_commands_were_applied()
    {
        var world = new LargeAnswerWorld(budget: MiB);
        var client = world.Connect();

        var outcomes = Enumerable.Range(0, 6).Select(_ => client.Ask(MiB)).ToList();
        world.Run(5);

        Assert.Equal((6, 4, 4 * MiB), (world.Applied, outcomes.Count(o => o.IsWhole), world.MostOutgoing));
        Assert.All(outcomes.Skip(4), o => Assert.Contains(
            "was applied", Assert.IsType<CommandAnswer.Unknown>(o.Other).Reason));
    }

    [Fact]
    public void A_caller_that_does_not_fetch_does_not_stop_the_commands_of_others()
    {
        var world = new LargeAnswerWorld(budget: 10 * MiB);
        var admitted = 0;
        for (var number = 1; number < 10 && world.Node.Admit("slow", Call(number)) is null; number++, admitted++)
            world.Node.Answer("slow", Call(number), Large, _ => 0, world.Now);

        var outcome = world.Connect().Ask(10);
        world.Run(0.1);

        Assert.Equal((2, true), (admitted, outcome.IsWhole));
    }

    [Fact]
    public void A_result_above_the_budget_is_sent_alone()
    {
        var world = new LargeAnswerWorld(budget: 100_000);

        var outcome = world.Connect().Ask(2 * MiB);
        world.Run(1);

        Assert.True(outcome.IsWhole);
    }

    [Fact]
    public void Parts_of_another_node_with_a_wrong_place_or_a_wrong_size_are_ignored()
    {
        var world = new LargeAnswerWorld();
        var client = world.Connect();
        world.Network = message =>
        {
            if (message is not AnswerPart part)
                return [message];
            var wrong = part with { Data = new byte[part.Data.Length] };
            client.Calls.Receive(wrong, "another node", world.Now);
            return
            [
                wrong with { Offset = part.Offset + 1 }, wrong with { Offset = -1 }, wrong with { Transfer = 5 },
                wrong with { Offset = long.MaxValue }, wrong with { Data = new byte[part.Data.Length + 1] }, part,
            ];
        };

        var outcome = client.Ask(MiB + 5);
        world.Run(1);

        Assert.True(outcome.IsWhole);
    }

    [Theory]
    [InlineData("CA", -1, 4096)]
    [InlineData("CA", long.MaxValue, 4096)]
    [InlineData("CA", MiB, 0)]
    [InlineData("CA", MiB, int.MaxValue)]
    [InlineData("CA", MiB / 2, 65_536)]
    [InlineData("??", MiB, 65_536)]
    [InlineData("CC", MiB, 65_536)]
    [InlineData("LO", MiB, 65_536)]
    public void A_malformed_offer_ends_as_an_unknown_outcome_and_keeps_no_memory(string type, long length, int part)
    {
        var world = new LargeAnswerWorld();
        world.Network = message => message is ClientReturn { Answer: AnswerOffer offer } all
            ? [all with { Answer = offer with { Manifest = type, Length = length, PartBytes = part } }]
            : [message];

        var outcome = world.Connect().Ask(MiB, seconds: 5);
        world.Run(6);

        Assert.IsType<CommandAnswer.Unknown>(outcome.Other);
        Assert.Equal((0, 0), (world.Outgoing.Used, world.Incoming.Used));
    }

    [Fact]
    public void Only_the_caller_gets_or_releases_its_answer_and_only_parts_that_exist()
    {
        var node = new LargeAnswerWorld().Node;
        var offer = Assert.IsType<AnswerOffer>(node.Answer("ana", Call(1), Large, _ => 0, default));

        node.Release("bob", new ReleaseAnswer(offer.Transfer));

        Assert.True(node.Fetch("bob", new FetchPart(offer.Transfer, 0), default).IsGone);
        Assert.All(
            new[] { -1, offer.Length, long.MaxValue },
            offset => Assert.True(node.Fetch("ana", new FetchPart(offer.Transfer, offset), default).IsGone));
        Assert.Equal(offer.PartBytes, node.Fetch("ana", new FetchPart(offer.Transfer, 0), default).Data.Length);
    }

    [Fact]
    public void A_repeated_command_that_was_in_the_log_already_gets_the_offer_again()
    {
        var node = new LargeAnswerWorld().Node;
        var offer = node.Answer("ana", Call(1), Large, _ => 0, default);

        Assert.Same(offer, node.Answer("ana", Call(1), new CommandAnswer.Forgotten("gone"), _ => 0, default));
    }

    [Fact]
    public void A_caller_that_cannot_fetch_gets_what_fits_into_a_frame_or_a_true_answer()
    {
        var node = new LargeAnswerWorld().Node;
        var call = Call(0);
        var fitting = Large with { Result = ResultOf((4 * MiB) - 500) };
        var entries = Enumerable.Range(1, 8).Select(
            i => new LogEntry { Index = i, Term = 1, Kind = EntryKind.Command, Payload = ResultOf(MiB) }).ToList();

        Assert.Same(fitting, Answer(fitting));
        Assert.IsType<CommandAnswer.Unknown>(Answer(Large));
        Assert.Contains("was applied at index 9", Answer(Large).ToString());
        Assert.IsType<ReadAnswer.Unavailable>(Answer(new ReadAnswer.Value(Large.Result, 9)));
        Assert.EndsWith(
            $"(the beginning of {5 * MiB} characters)",
            Assert.IsType<CommandAnswer.Failed>(Answer(new CommandAnswer.Failed(9, 1, new('x', 5 * MiB)))).Reason);
        Assert.Equal(entries[..2], Assert.IsType<LogPage>(Answer(new LogPage(1, 8, 8, entries))).Entries);

        ClientAnswer Answer(ClientAnswer answer) => node.Answer("ana", call, answer, _ => 500, default);
    }

    [Fact]
    public void The_writer_of_a_log_backup_gets_a_page_and_no_offer_of_parts()
    {
        var call = new ClientCall(1, new ReadLog(1, ReadLog.MaxCount) { Stored = default(LogCursor) }, 0);
        var entry = new LogEntry { Index = 1, Term = 1, Kind = EntryKind.Command, Payload = ResultOf(MiB) };
        var page = new LogPage(1, 1, 1, [entry]);

        Assert.Same(page, new LargeAnswerWorld(frame: 4 * MiB).Node.Answer("writer", call, page, _ => 500, default));
    }

    [Fact]
    public void The_two_pieces_of_an_answer_are_its_message()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var answer = new RandomValues(seed).Draw<ClientReturn>().Answer;
            var (_, start, rest) = PartCodec.Encode(answer);

            Assert.Equal(RaftCodec.Encode(answer), (byte[])[.. start.Span, .. rest.Span]);
        }
    }

    private static ClientCall Call(long number) =>
        new(number, Command(0), 0) { Version = CallerVersion.Present, FrameBytes = 4 * MiB };
}
