/** The error that a response has for one topic, user or other resource of its request. */
export interface ApiError {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

export const apiError = (errorCode: number, errorMessage: string | null): ApiError => ({
  errorCode,
  errorMessage,
});

export const isApiError = (result: object): result is ApiError => 'errorCode' in result;
