using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>The feature level of the log, on a node that applies it.</summary>
public sealed class LevelOfTheLogSpecs
{
    private static readonly ClusterConfiguration Members = ClusterConfiguration.Of(new Member(new NodeId("n1"), "h:1"));

    [Fact]
    public void Each_command_gets_the_level_that_the_log_has_there()
    {
        var machine = new Leveled(level: 4);
        var applier = new Applier(machine);

        applier.Apply(Command(1, needs: 0));
        applier.Apply(Raise(2, to: 3));
        applier.Apply(Command(3, needs: 3));

        Assert.Equal([0, 3], machine.Levels);
    }

    [Fact]
    public void A_node_below_the_level_of_the_log_stops_and_says_why()
    {
        var applier = new Applier(new Leveled(level: 2));

        var broken = applier.TryApply(Raise(1, to: 3), out _);

        Assert.IsType<TooOldException>(broken);
        Assert.Contains("needs the feature level 3", broken.Message, StringComparison.Ordinal);
        Assert.Equal(0, applier.AppliedIndex);
    }

    [Fact]
    public void A_node_whose_library_is_below_the_level_of_the_log_stops_and_says_why()
    {
        var later = Members.At(new(0, FeatureLevel.KnownLibrary + 1));

        var broken = new Applier(new Leveled(level: 2)).TryApply(
            new() { Index = 1, Term = 1, Kind = EntryKind.LibraryLevel, Configuration = later }, out _);

        Assert.Contains("of RaftAkka", Assert.IsType<TooOldException>(broken).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_below_the_level_of_a_snapshot_does_not_restore_it()
    {
        var sender = new Applier(new Leveled(level: 3));
        sender.Apply(Raise(1, to: 3));
        using var image = new MemoryStream();
        sender.Capture().WriteTo(image);

        image.Position = 0;
        Assert.Throws<TooOldException>(
            () => new Applier(new Leveled(level: 2)).Restore(image, Members.At(new(3, 0))));

        image.Position = 0;
        var machine = new Leveled(level: 3);
        var receiver = new Applier(machine);
        receiver.Restore(image, Members.At(new(3, 0)));
        receiver.Apply(Command(2, needs: 3));
        Assert.Equal([3], machine.Levels);
    }

    /// <summary>A leader of an older version does not check the level of a command.</summary>
    [Fact]
    public void A_command_above_the_level_of_the_log_is_applied_by_no_node()
    {
        var machine = new Leveled(level: 2);
        var applier = new Applier(machine);

        Assert.IsType<CommandAnswer.NeedsUpgrade>(applier.Apply(Command(1, needs: 2)));
        Assert.Empty(machine.Levels);

        applier.Apply(Command(2, needs: 1));
        Assert.Single(machine.Levels);
    }

    private static LogEntry Command(long index, byte needs) =>
        new() { Index = index, Term = 1, Kind = EntryKind.Command, Payload = new[] { needs } };

    private static LogEntry Raise(long index, int to) =>
        new() { Index = index, Term = 1, Kind = EntryKind.Level, Configuration = Members.At(new(to, 0)) };

    /// <summary>Records the levels that its commands get. The first byte of a command is its level.</summary>
    private sealed class Leveled(int level) : IStateMachine, IMachineImage
    {
        public List<int> Levels { get; } = [];

        public int Level => level;

        public int LevelOf(ReadOnlyMemory<byte> command) => command.Span[0];

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
        {
            Levels.Add(context.Level);
            return default;
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public IMachineImage Capture() => this;

        public void WriteTo(Stream target)
        {
        }

        public void Restore(Stream image)
        {
        }
    }
}
