using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;

namespace Raft.Specs.Pure.Core.Protocol;

/// <summary>Code acts on the code of a refusal, so its words can change.</summary>
public sealed class RefusalCodeSpecs
{
    [Theory]
    [InlineData(RefusalCode.TooLarge)]
    [InlineData(RefusalCode.None)]
    internal void A_refusal_keeps_its_code(RefusalCode code)
    {
        var refusal = new CommandAnswer.Refused("no") { Code = code };

        var read = (ClientAnswer)RaftCodec.Decode(RaftCodec.ManifestOf(refusal), RaftCodec.Encode(refusal));

        Assert.Equal((new CommandAnswer.Refused("no"), code), (read, read.Code));
    }

    [Fact]
    public void A_failure_keeps_its_details_in_bytes_that_never_change()
    {
        var details = FailureDetails.OfLibrary("a", "b");
        ClientAnswer[] answers =
            [new CommandAnswer.Failed(1, 1, "no"), new CommandAnswer.Refused("no"), new ReadAnswer.Unavailable("no")];

        Assert.Equal([1, 1, (byte)'a', 1, (byte)'b'], details.Write().ToArray());
        Assert.All(answers.Select(answer => answer with { FailureDetails = details }), answer => Assert.Equal(
            details,
            ((ClientAnswer)RaftCodec.Decode(RaftCodec.ManifestOf(answer), RaftCodec.Encode(answer))).FailureDetails));
    }
}
