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
}
