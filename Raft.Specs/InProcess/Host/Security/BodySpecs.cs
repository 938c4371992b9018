using System.Net;
using Microsoft.AspNetCore.Http;
using Raft.Host.Http;
using Raft.Host.Security;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>The shared memory for the bodies of requests.</summary>
public sealed class BodySpecs
{
    private const int Most = 1 << 20;

    [Fact]
    public async Task A_body_that_exceeds_the_memory_for_all_bodies_is_503_with_the_reason()
    {
        var bodies = new BodyReader(new(Most));
        using var slow = new Upload(Most);
        var first = bodies.Read(Request(slow, Most), Most, "value");
        var second = Request(new MemoryStream([1]), 1);

        Assert.Null(await bodies.Read(second, Most, "value"));

        Assert.Equal(503, second.Response.StatusCode);
        Assert.False(first.IsCompleted);
        slow.End();
        Assert.Equal(Most, (await first)!.Length);
    }

    [Fact]
    public async Task A_body_that_is_announced_and_not_sent_takes_almost_no_memory()
    {
        var bodies = new BodyReader(new(Most));
        var stalled = Enumerable.Range(0, 200).Select(_ => new Upload(Most, sent: 1)).ToList();
        var reading = stalled.ConvertAll(upload => bodies.Read(Request(upload, Most), Most, "value"));

        Assert.Equal([7], await bodies.Read(Request(new MemoryStream([7]), 1), Most, "value"));

        Assert.DoesNotContain(reading, read => read.IsCompleted);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(4096)]
    [InlineData(4097)]
    [InlineData(Most)]
    public async Task A_body_without_a_content_length_arrives_whole(int length)
    {
        var bytes = new byte[length];
        new Random(length).NextBytes(bytes);

        Assert.Equal(
            bytes, await new BodyReader(new(2 * Most)).Read(Request(new MemoryStream(bytes), null), Most, "value"));
    }

    [Fact]
    public async Task A_body_without_a_content_length_that_is_too_large_is_413()
    {
        var request = Request(new MemoryStream(new byte[Most + 1]), null);

        Assert.Null(await new BodyReader(new(2 * Most)).Read(request, Most, "value"));

        Assert.Equal(413, request.Response.StatusCode);
    }

    [Fact]
    public async Task The_memory_is_released_at_the_end_of_a_request()
    {
        await using var server = await SecuredServer.Start(
            settings => settings with { Limits = new HttpLimits { MaxBodyMemory = Most } });
        // One connection. Its next request begins after the one before has ended.
        using var http = new HttpClient { BaseAddress = server.Address };

        for (var i = 0; i < 5; i++)
        {
            using var answer = await http.PutAsync("/v1/kv/a", new ByteArrayContent(new byte[Most]));
            Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
            await answer.Content.ReadAsStringAsync();
        }
    }

    private static DefaultHttpContext Request(Stream body, long? length)
    {
        var context = new DefaultHttpContext();
        (context.Request.Body, context.Request.ContentLength) = (body, length);
        return context;
    }

    /// <summary>
    /// An upload that stops before its last byte, or after <paramref name="sent"/> bytes, until it is ended.
    /// </summary>
    private sealed class Upload(int length, int? sent = null) : MemoryStream(new byte[sent ?? length - 1])
    {
        private readonly TaskCompletionSource _end = new();

        public void End() => _end.SetResult();

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (await base.ReadAsync(buffer, cancellationToken) is > 0 and var count)
                return count;
            await _end.Task;
            return 1;
        }
    }
}
