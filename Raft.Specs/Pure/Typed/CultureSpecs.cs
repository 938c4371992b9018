using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Typed;

/// <summary>A converter that uses the current culture has the same result in processes with different ones.</summary>
public sealed class CultureSpecs
{
    private static readonly CultureInfo Comma = NewComma();
    private static readonly Money Price = new(12.5m);

    [Fact]
    public void A_command_its_reply_and_its_effect_keep_their_values()
    {
        CultureInfo.CurrentCulture = Comma;
        var machine = new Till().Core;
        var bytes = machine.Handlers.Bytes;

        var reply = machine.Apply(new(1, 1), bytes.TryWriteCommand(new Pay(Price), typeof(Pay), true, out _)!.Value);

        Assert.Equal(Price, machine.Last.State);
        Assert.Equal(Price, bytes.ReadAnswer(reply, typeof(Money)).Value);
        Assert.Equal(new Bill(Price), bytes.ReadStored(machine.Last.PendingWork.Effects[0].Effect, typeof(Bill)).Value);
        Assert.Same(Comma, CultureInfo.CurrentCulture);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Each_scope_on_a_thread_keeps_the_values_that_its_caller_has_then(bool flows)
    {
        var trace = new AsyncLocal<int>();
        CultureInfo.CurrentCulture = Comma;
        using var suppressed = flows ? default(AsyncFlowControl?) : ExecutionContext.SuppressFlow();

        foreach (var value in (int[])[1, 1, 1, 2, 2])
        {
            trace.Value = value;
            using (InvariantScope.Begin())
                Assert.Equal((CultureInfo.InvariantCulture, value), (CultureInfo.CurrentCulture, trace.Value));
            Assert.Same(Comma, CultureInfo.CurrentCulture);
            Assert.Equal(value, trace.Value);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void From_the_level_on_snapshots_and_hashes_do_not_depend_on_the_culture(bool writerHasComma)
    {
        CultureInfo.CurrentCulture = writerHasComma ? Comma : CultureInfo.InvariantCulture;
        IStateMachine writer = Paid(FeatureLevel.Records), reader = Paid(FeatureLevel.Records);
        var (image, hash) = (ImageOf(writer), writer.Abilities.Immutable!.CaptureHash()());

        CultureInfo.CurrentCulture = writerHasComma ? CultureInfo.InvariantCulture : Comma;
        reader.Restore(new MemoryStream(image));

        Assert.Equal(Price, ((IMemoryMachine)reader).State);
        Assert.Equal(image, ImageOf(reader));
        Assert.Equal(hash, reader.Abilities.Immutable!.CaptureHash()());
    }

    [Fact]
    public void Before_the_level_a_snapshot_is_written_and_read_in_the_culture_of_the_process()
    {
        CultureInfo.CurrentCulture = Comma;
        var image = ImageOf(Paid(FeatureLevel.Stamps));
        IMemoryMachine reader = Paid(FeatureLevel.Records);

        reader.Restore(new MemoryStream(image));

        Assert.Contains("\"12,5\"", Encoding.UTF8.GetString(image), StringComparison.Ordinal);
        Assert.Equal(Price, reader.State);
    }

    private static Till Paid(int level)
    {
        var till = new Till();
        ((IStateMachine)till).Abilities.Configure!(ClusterConfiguration.Empty.At(new(0, level)));
        var context = new CommandContext(1, 1);
        var proposed = till.Core.Handlers.WriteCommand(new Pay(Price));
        till.Core.Apply(context, till.Core.Rehearse(context, proposed, isInLog: false).Payload);
        return till;
    }

    private static byte[] ImageOf(IStateMachine machine)
    {
        using var image = new MemoryStream();
        machine.Capture().WriteTo(image);
        return image.ToArray();
    }

    private static CultureInfo NewComma()
    {
        var comma = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        (comma.NumberFormat.NumberDecimalSeparator, comma.NumberFormat.NumberGroupSeparator) = (",", ".");
        return comma;
    }

    [JsonConverter(typeof(Careless))] private readonly record struct Money(decimal Amount);

    [RaftType("pay")] private sealed record Pay(Money Price) : IRaftCommand<Money>;

    [RaftType("bill")] private sealed record Bill(Money Price) : IRaftEffect;

    private sealed class Careless : JsonConverter<Money>
    {
        public override Money Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(decimal.Parse(reader.GetString()!, CultureInfo.CurrentCulture));

        public override void Write(Utf8JsonWriter writer, Money value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.Amount.ToString(CultureInfo.CurrentCulture));
    }

    private sealed class Till : RaftMachine<Money>
    {
        public Till()
            : base(default)
        {
            Command((Pay pay) =>
            {
                Emit(new Bill(pay.Price));
                return State = pay.Price;
            });
            Effect((Bill _, RaftEffectRun _) => Task.FromResult<IAnyRaftCommand?>(null));
        }
    }
}
