using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>
/// Clients that announce large bodies and send almost nothing. The node is a process with a small heap, as in a
/// container, so the spec can see its memory.
/// </summary>
public sealed class StalledUploadSpecs
{
    private const int Uploads = 400;

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task Hundreds_of_stalled_uploads_do_not_end_a_node_with_a_small_heap()
    {
        await using var cluster = ProcessCluster.Prepare(1);
        cluster.LimitHeap(256 << 20);
        cluster.Start(1);
        await cluster.Leader();

        var uploads = new List<RawConnection>();
        for (var i = 0; i < Uploads; i++)
        {
            uploads.Add(await RawConnection.Connect(cluster.AddressOf(1).Port));
            await uploads[^1].Say($"PUT /v1/kv/stalled-{i} HTTP/1.1\r\nHost: a\r\nContent-Length: 1048576\r\n\r\nx");
        }

        // A node ends within a second or two. Each of these requests waits for the disk.
        for (var i = 0; i < 20; i++)
        {
            using var answer = await cluster.Put(1, "other", $"{i}");
            Assert.True(answer.IsSuccessStatusCode, $"{answer.StatusCode}");
        }
        uploads.ForEach(upload => upload.Dispose());
    }
}
