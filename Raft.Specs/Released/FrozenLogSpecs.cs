using System.Globalization;
using Raft.Actors.Machines;
using Raft.Host.Store;
using Raft.Host.Users;
using Raft.Specs.Pure.Stores.KeyValue;
using Raft.Specs.Tools.Released;
using Raft.Specs.Tools.Simulation.Store;

namespace Raft.Specs.Released;

/// <summary>
/// Each released feature level has a random log, with the results and the images of the release that brought the level.
/// Today's state machine must give the same bytes: nodes of both versions apply one log, and a restart replays it.
/// </summary>
/// <remarks>A line has the index, the term, the clock, the command, its result, and sometimes the image.</remarks>
public sealed class FrozenLogSpecs
{
    private const int Commands = 1000, ImageEvery = 125;

    public static TheoryData<int, bool> Levels =>
        Enumerable.Range(0, Release.Last.Level + 1).Aggregate(new TheoryData<int, bool>(), (rows, level) =>
        {
            rows.Add(level, false);
            rows.Add(level, true);
            return rows;
        });

    [Theory]
    [Trait(SpecRun.Trait, SpecRun.All)]
    [MemberData(nameof(Levels))]
    public void The_log_of_a_released_level_has_the_results_and_images_of_its_release(int level, bool isOnDisk) =>
        AssertReplays(Release.All.Single(one => one.NewLevels.Contains(level)).Folder, level, isOnDisk);

    internal static string FileIn(string frozen, int level) => Path.Combine(frozen, $"log-of-level-{level}.txt");

    internal static void AssertReplays(string frozen, int level, bool isOnDisk)
    {
        var lines = File.ReadAllLines(FileIn(frozen, level));
        using var folder = TempFolder.InMemory();
        using var machine = new HostMachine(new KeyValueMachine(), new UserView(TimeProvider.System));
        machine.Open(folder, isOnDisk ? 0 : long.MaxValue);
        foreach (var line in lines)
            Replay(machine, level, line.Split(' '));

        Assert.Equal(Commands, lines.Length);
    }

    private static void Replay(HostMachine machine, int level, string[] fields)
    {
        var numbers = Array.ConvertAll(fields[..3], field => long.Parse(field, CultureInfo.InvariantCulture));
        var at = new CommandContext(numbers[0], numbers[1], numbers[2]) { Level = level };
        var result = machine.Apply(at, Convert.FromBase64String(fields[3]));
        Assert.True(fields[4] == Convert.ToBase64String(result.Span), $"the result of entry {at.Index} differs");
        if (at.Index % 10 == 0)
            machine.CaptureChanges(at.Index)?.Commit();
        if (fields is not [_, _, _, _, _, var image])
            return;
        Assert.True(
            image == Convert.ToBase64String(DurableStore.BytesOf(machine.Capture())),
            $"the image after entry {at.Index} differs");
        machine.Restore(new MemoryStream(Convert.FromBase64String(image)), at.Index);
    }

    /// <summary>The lines of a new log, with the results of a build.</summary>
    internal static IEnumerable<string> Record(ProductBuild build, int level)
    {
        var machine = new ReleasedMachine(ReleasedMachine.Load(build.Program));
        var (random, at) = (new Random(level), new CommandContext(1, 1));
        for (var number = 1; number <= Commands; number++)
        {
            var pause = random.Next(100) == 0 ? 400_000 : random.Next(300);
            at = new(at.Index + 1, at.Term + (random.Next(30) == 0 ? 1 : 0), at.ClockMs + pause) { Level = level };
            // The first image is from before the history.
            var highest = number > ImageEvery ? level : Math.Min(level, 1);
            var command = new HostCommands(random, highest, at.Index - 1).Next();
            var line = string.Create(
                CultureInfo.InvariantCulture,
                $"{at.Index} {at.Term} {at.ClockMs} {Convert.ToBase64String(command.Span)} "
                + $"{Convert.ToBase64String(machine.Apply(at, command).Span)}");
            yield return number % ImageEvery == 0 ? $"{line} {Convert.ToBase64String(machine.Image())}" : line;
        }
    }
}
