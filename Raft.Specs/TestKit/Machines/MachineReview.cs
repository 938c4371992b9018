using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Raft.Actors.Machines;

namespace Raft.Testing.Machines;

/// <summary>
/// Executes the commands of a run again on separate state machines, and finds the rule that the state machine breaks.
/// Each check requires that the earlier ones passed.
/// </summary>
internal sealed class MachineReview(TestedMachine tested, IList<Execution> log)
{
    private const int ImageEvery = 8;
    private const int AskEvery = 4;
    private const int PartBytes = 32;

    private readonly Random _random = new(log.Count);

    /// <exception cref="MachineFault">The state machine breaks a rule.</exception>
    public void Run()
    {
        CheckApply();
        CheckQueries();
        CheckSnapshots();
        CheckAnswers();
    }

    private void CheckApply()
    {
        const string rule = "Apply is not deterministic: two machines executed the same commands, and {0}. Apply may "
            + "use only the state, the command and its context: no clock, no random numbers, no static field, no I/O.";
        var (one, other) = (New(), New());
        foreach (var execution in log)
            Compare(rule, execution.Command, Apply(one, execution), Apply(other, execution));
        CompareImages(rule, BytesOf(one.Capture()), BytesOf(other.Capture()));
    }

    private void CheckQueries()
    {
        const string pure = "Query does not depend on the state alone: two machines executed the same commands, and "
            + "{0}. Earlier queries, the clock and static fields must not matter.";
        const string harmless = "Query changes the state: two machines executed the same commands, one of them also "
            + "ran queries, and {0}.";
        var (asked, other) = (New(), New());
        foreach (var execution in log)
        {
            Compare(harmless, execution.Command, Apply(asked, execution), Apply(other, execution));
            foreach (var (query, _) in execution.Reads)
            {
                var answer = asked.Query(query);
                if (_random.Next(AskEvery) == 0)
                    Compare(pure, query, answer, other.Query(query));
            }

            // A node can also execute a query whose answer no client gets.
            if (tested.Query(_random) is { IsEmpty: false } unanswered)
                asked.Query(unanswered);
        }

        CompareImages(harmless, BytesOf(asked.Capture()), BytesOf(other.Capture()));
    }

    private void CheckSnapshots()
    {
        const string whole = "The snapshot lacks a part of the state: one machine executed all commands, another was "
            + "restored from a snapshot in between, and {0}. Capture must return every field, and Restore must set it.";
        const string ordered = "The same state gives different snapshots: one machine executed all commands, another "
            + "was restored from a snapshot in between, and {0}. The order of a Dictionary or a HashSet depends on its "
            + "past: sort it in Capture.";
        const string restored =
            "Restore does not restore the snapshot: {0}. The second was written right after Restore.";
        const string still =
            "What Capture returns changes while the machine executes more commands: {0}. Return a copy.";
        var (one, other) = (New(), New());
        (IMachineImage Image, byte[] Bytes)? earlier = null;
        foreach (var execution in log)
        {
            Compare(whole, execution.Command, Apply(one, execution), Apply(other, execution));
            foreach (var (query, _) in execution.Reads)
                Compare(whole, query, one.Query(query), other.Query(query));
            if (_random.Next(ImageEvery) != 0)
                continue;
            if (earlier is { } before)
                CompareImages(still, before.Bytes, BytesOf(before.Image));
            var image = one.Capture();
            var bytes = BytesOf(image);
            CompareImages(ordered, bytes, BytesOf(other.Capture()));
            other = New();
            other.Restore(new MemoryStream(bytes, writable: false), execution.Context.Index);
            CompareImages(restored, bytes, BytesOf(other.Capture()));
            earlier = (image, bytes);
        }
    }

    /// <summary>The last check: the answers of the nodes differ from those of a separate state machine.</summary>
    private void CheckAnswers()
    {
        const string rule = "The machine uses something besides the commands, such as the clock or a static field: a "
            + "node and a machine that stands alone executed the same commands, and {0}.";
        var alone = New();
        foreach (var execution in log)
        {
            Compare(rule, execution.Command, execution.Answer, Apply(alone, execution));
            foreach (var (query, answer) in execution.Reads)
                Compare(rule, query, answer, alone.Query(query));
        }
    }

    private MachineCopy New() => new(tested);

    private static ReadOnlyMemory<byte> Apply(MachineCopy machine, Execution execution) =>
        machine.Apply(execution.Context, execution.Command);

    private void Compare(string rule, ReadOnlyMemory<byte> input, ReadOnlyMemory<byte> one, ReadOnlyMemory<byte> other)
    {
        if (!one.Span.SequenceEqual(other.Span))
            Break(rule, $"respond to {tested.Describe(input)} with {Text(one)} and {Text(other)}");
    }

    private static void CompareImages(string rule, byte[] one, byte[] other)
    {
        if (one.AsSpan().SequenceEqual(other))
            return;
        // The last difference is more useful than the first one, which is often a length.
        var same = 0;
        while (same < one.Length && same < other.Length && one[^(same + 1)] == other[^(same + 1)])
            same++;
        Break(rule, $"their snapshots of {one.Length} and {other.Length} bytes differ: "
            + $"{Part(one, same)} and {Part(other, same)}");
    }

    [DoesNotReturn]
    private static void Break(string rule, string difference) =>
        throw new MachineFault(string.Format(CultureInfo.InvariantCulture, rule, difference));

    private string Text(ReadOnlyMemory<byte> answer) => MachineCopy.Describe(tested, answer);

    /// <summary>The bytes before the equal end of an image, and the first equal ones.</summary>
    private static string Part(byte[] image, int same) => BytesText.Of(image.AsMemory()[
        Math.Max(0, image.Length - same - PartBytes)..Math.Min(image.Length, image.Length - same + (PartBytes / 4))]);

    private static byte[] BytesOf(IMachineImage image)
    {
        using var bytes = new MemoryStream();
        image.WriteTo(bytes);
        return bytes.ToArray();
    }
}
