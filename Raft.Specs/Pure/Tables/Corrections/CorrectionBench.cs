using System.Text;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Corrections;

/// <summary>Runs files of corrections against a leader. Their JSON has single quotes in place of double ones.</summary>
public abstract class CorrectionBench : TableBench
{
    /// <summary>Whether the answer to a request is lost, so that it is sent again.</summary>
    private protected Func<bool> LosesAnswer { get; set; } = () => false;

    /// <summary>Changes the order in which the lines of one request reach the leader.</summary>
    private protected Action<int[]> Reorder { get; set; } = _ => { };

    /// <summary>The number of requests that have applied lines.</summary>
    private protected int Requests { get; private set; }

    private protected static string Row(object key, string? before, string? after, string table = "items") =>
        $"{{'table':'{table}','key':{key},'before':{before ?? "null"},'after':{after ?? "null"}}}";

    private protected static string Line(params string[] rows) => LineWith("'history':'h1',", rows);

    private protected static string LineWith(string fields, params string[] rows) =>
        $"{{{fields}'rows':[{string.Join(',', rows)}]}}";

    private protected static CorrectionFile FileOf(params string[] lines) => CorrectionFile.Read(
        new MemoryStream(Encoding.UTF8.GetBytes(string.Join('\n', lines).Replace('\'', '"'))), new MemoryStream(),
        shards: null);

    private protected static ReadOnlyMemory<byte> OrderOf(string line) => new CorrectionOrder(
        "ana", 1, new(CorrectionMode.Apply, "ticket 7", [FileOf(line).Lines.Single().Correction])).Write();

    private protected List<CorrectionAnswer> Run(bool isDry, params string[] lines)
    {
        var file = FileOf(lines);
        var run = new CorrectionRun(file, "ticket 7", isDry, (shard, request) =>
        {
            var orders = new CorrectionOrder("ana", shard, request).Split();
            Requests += request.Mode == CorrectionMode.Apply ? 1 : 0;
            while (LosesAnswer())
                Deliver(orders);
            var answers = Deliver(orders);
            return Task.FromResult(answers is [var only]
                ? only
                : new(CorrectionOutcome.Checked) { Lines = CorrectionOrder.Decided(answers) });
        });
        return run.Check().Result is { } invalid
            ? [invalid]
            : [.. run.Answers().ToBlockingEnumerable().Select(one => one.Answer)];
    }

    /// <summary>Runs a file after its dry run, which must change nothing and foresee each answer.</summary>
    private protected List<CorrectionAnswer> Answers(params string[] lines)
    {
        var hash = Engine.StateHash;
        var foreseen = Run(isDry: true, lines);
        Assert.Equal(hash, Engine.StateHash);
        var answers = Run(isDry: false, lines);
        Assert.Equal(foreseen, answers);
        return answers;
    }

    private protected CorrectionOutcome[] Correct(params string[] lines) =>
        [.. Answers(lines).Select(answer => answer.Outcome)];

    /// <summary>Why the check refuses the last line of a file, which must then change nothing.</summary>
    private protected string Invalid(params string[] lines) => Refusal(CorrectionOutcome.Invalid, lines);

    private protected string Conflict(string line) => Refusal(CorrectionOutcome.Conflict, [line]);

    private CorrectionAnswer[] Deliver(List<CorrectionOrder> orders)
    {
        var (places, answers) = (Enumerable.Range(0, orders.Count).ToArray(), new CorrectionAnswer[orders.Count]);
        Reorder(places);
        Array.ForEach(places, at => Append(orders[at].Write()));
        Array.ForEach(places, at => answers[at] = CorrectionAnswer.Read(ApplyNext()));
        return answers;
    }

    private string Refusal(CorrectionOutcome outcome, string[] lines)
    {
        var hash = Engine.StateHash;
        var answer = Assert.Single(Answers(lines));
        Assert.Equal((outcome, lines.Length, hash), (answer.Outcome, answer.Line, Engine.StateHash));
        return answer.Detail!.Replace('"', '\'');
    }
}
